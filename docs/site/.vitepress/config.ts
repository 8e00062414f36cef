import { slug } from "github-slugger";
import { defineConfig } from "vitepress";
import { diagrams, languageTabs, literalCode } from "./markdown";
import { collectPages, PAGES } from "./pages";
import { sidebar } from "./sidebar";

const base = process.env.HOLDFAST_SITE_BASE || "/";
const repository = process.env.HOLDFAST_SOURCE_URL;
const icon = "src/main/resources/console/icon.svg";

collectPages(["README.md", "docs/site/api.md", icon]);

export default defineConfig({
  title: "Holdfast",
  description: "Distributed locks, work queues and a coherent cache over HTTP",
  head: [["link", { rel: "icon", href: base + icon }]],
  base,
  srcDir: PAGES,
  outDir: "target/html",
  cacheDir: "target/cache",
  metaChunk: true,
  // These lead to the reader's own cluster.
  ignoreDeadLinks: "localhostLinks",
  // Mermaid and the search index are large, and are loaded only when needed.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  shouldPreload: (link) => !link.includes("/chunks/") || /\/(framework|theme)\./.test(link),
  markdown: {
    // As on GitHub: anchors have the same names, and braces are text.
    anchor: { slugify: slug },
    attrs: { disable: true },
    config: (markdown) => markdown.use(literalCode).use(languageTabs).use(diagrams),
  },
  themeConfig: {
    logo: `/${icon}`,
    nav: [
      { text: "Tutorial", link: "/docs/start/tutorial" },
      { text: "Contents", link: "/docs/" },
      { text: "API", link: "/docs/site/api" },
      { text: "Changelog", link: "/CHANGELOG" },
      ...(repository ? [{ text: "Source", link: repository }] : []),
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: "local",
      options: {
        miniSearch: {
          // Most readers are looking for how to use a feature.
          searchOptions: { boostDocument: (id: string) => (/\/internals\/|CHANGELOG/.test(id) ? 0.4 : 1) },
        },
      },
    },
  },
});
