import { join } from "node:path";
import type { DefaultTheme } from "vitepress";
import { read, sitePath } from "./pages";

/** Derives the sidebar from docs/README.md. Each section is a group, and so is each item that begins with "Label:". */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const sections = read("docs/README.md").split(/^## /m).slice(1);
  return sections.map((section, index) => {
    const [heading = "", ...items] = section.split(/^\* /m);
    return { text: heading.split("\n")[0], collapsed: index > 1, items: items.flatMap(entries) };
  });
}

function entries(item: string): DefaultTheme.SidebarItem[] {
  const label = /^([\w ]+):/.exec(item)?.[1];
  const items = [...item.matchAll(/\[([^\]]+)\]\(([^)]+\.md)\)/g)].map(([, text = "", link = ""]) => ({
    text: text.charAt(0).toUpperCase() + text.slice(1),
    link: sitePath(join("docs", link)).replace(/(?<=\/)index\.md$|\.md$/, ""),
  }));
  return label ? [{ text: label, collapsed: true, items }] : items;
}
