import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
export const PAGES = join(ROOT, "docs/site/target/pages");

/** Files that are served unchanged. */
const ASSET = /\.(json|png|svg)$/;
const UNLISTED = /^(\..*|__pycache__|dist|node_modules|target)$/;
/** Matches code first, so that text in it is not mistaken for a link. */
const CODE_OR_LINK = /^ *```[\s\S]*?^ *```|`[^`]*`|\]\((?!\w+:)([^)#\s]+)/gm;

export function read(file: string): string {
  return readFileSync(join(ROOT, file), "utf8");
}

/** Returns the path within the site of a file or directory of the repository. */
export function sitePath(file: string): string {
  if (file.endsWith(".md") || ASSET.test(file)) {
    return `/${file.replace(/README\.md$/, "index.md")}`;
  }
  // VitePress gives special meaning to leading dots, to extensions and to brackets.
  return `/source/${file.replace(/\/$/, "").replace(/[^\w/]/g, "-")}.md`;
}

/**
 * Copies these files of the repository to {@link PAGES}, with everything that can be reached from them by links.
 * Source files and directories become pages too, so the site does not depend on a hosted repository.
 */
export function collectPages(roots: string[]): void {
  rmSync(PAGES, { recursive: true, force: true });
  // The loop also visits the files that it adds.
  const files = new Set(roots);
  const linkTo = (file: string): string => {
    files.add(file);
    return sitePath(file);
  };
  for (const file of files) {
    if (ASSET.test(file)) {
      cpSync(join(ROOT, file), join(PAGES, "public", file));
    } else {
      const page = join(PAGES, sitePath(file));
      mkdirSync(dirname(page), { recursive: true });
      writeFileSync(page, file.endsWith(".md") ? manualPage(file, linkTo) : sourcePage(file, linkTo));
    }
  }
}

function manualPage(file: string, linkTo: (file: string) => string): string {
  return read(file).replace(CODE_OR_LINK, (match, link?: string) => {
    if (link === undefined) {
      return match;
    }
    const target = join(dirname(file), link);
    if (target.startsWith("..") || !existsSync(join(ROOT, target))) {
      throw new Error(`${file} links to ${link}, which is not in the repository`);
    }
    return `](${linkTo(target)}`;
  });
}

function sourcePage(file: string, linkTo: (file: string) => string): string {
  const frontMatter = "---\nsearch: false\naside: false\nnext: false\n---";
  const content = statSync(join(ROOT, file)).isDirectory()
    ? filesUnder(file).map((child) => `* [\`${child}\`](${linkTo(join(file, child))})`)
    : [`~~~~~~${extname(file).slice(1)}`, read(file).trimEnd(), "~~~~~~"];
  return [frontMatter, `# ${basename(file)}`, `In the repository, this is \`${file}\`.`, "", ...content].join("\n");
}

function filesUnder(directory: string): string[] {
  return readdirSync(join(ROOT, directory), { withFileTypes: true })
    .filter((entry) => !UNLISTED.test(entry.name))
    .flatMap((entry) =>
      entry.isDirectory() ? filesUnder(join(directory, entry.name)).map((file) => join(entry.name, file)) : entry.name,
    );
}
