// The version, and links to the API documentation.

import {app} from '../state.js';
import {Facts, html, Panel} from '../parts/basics.js';

const LINKS = [
  ['Swagger UI', 'console/to/swagger-ui', 'The API reference, with examples to run'],
  ['OpenAPI document', 'console/to/openapi', 'For generating clients'],
];

/** @type {Page} */
const overview = {
  title: () => 'Help',
  load: async () => null,
  view: () => {
    const {version, commit, featureLevel = 'unknown'} = app.me ?? {};
    const build = `commit ${commit?.slice(0, 7) ?? 'unknown'}, feature level ${featureLevel}`;
    const links = LINKS.map(([label, target, purpose]) => [html`<a href="../${target}">${label}</a>`, purpose]);
    return html`<p class="lead">Holdfast ${version} (${build}).
      ${' '}The manual starts at <code>docs/README.md</code> in the source repository.</p>
      <${Panel} title="Served by this node"><${Facts} of=${links} /><//>`;
  },
};

export const help = [overview];
