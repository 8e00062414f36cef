// Starts the console.

import {render} from './vendor/preact.mjs';
import {watchKey} from './credentials.js';
import {Frame, restoreTheme} from './frame.js';
import {poll, route, stopPolling} from './router.js';
import {actions, app, redraw} from './state.js';
import {html} from './parts/basics.js';

actions.redraw = () => {
  document.title = [...new Set([app.page?.title(app.place, app.data), app.clusterName, 'Holdfast'])]
    .filter(Boolean)
    .join(' – ');
  render(html`<${Frame} />`, document.body);
};
actions.refresh = poll;
actions.navigate = hash => {
  history.pushState(null, '', hash);
  return route();
};

addEventListener('hashchange', route);
document.addEventListener('visibilitychange', () => (document.hidden ? stopPolling() : poll()));
addEventListener('keydown', event => {
  const field = document.querySelector('input[type=search]');
  if (
    event.key === '/' &&
    field instanceof HTMLElement &&
    !app.question &&
    !(event.target instanceof HTMLInputElement)
  ) {
    event.preventDefault();
    field.focus();
  }
});
setInterval(() => document.hidden || redraw(), 1000);
watchKey();
restoreTheme();
redraw();
route();
