import type { MarkdownRenderer } from "vitepress";

const TAB_LABELS = new Map([
  ["java", "Java"],
  ["python", "Python"],
  ["typescript", "TypeScript"],
]);

/** Shows consecutive code blocks in different client languages as tabs. */
export function languageTabs(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("language-tabs", ({ tokens, Token }) => {
    for (let start = 0; start < tokens.length; start++) {
      const tabs: typeof tokens = [];
      for (const token of tokens.slice(start, start + TAB_LABELS.size)) {
        if (token.type !== "fence" || !TAB_LABELS.has(token.info) || tabs.some((tab) => tab.info === token.info)) {
          break;
        }
        tabs.push(token);
      }
      if (tabs.length > 1) {
        for (const tab of tabs) {
          tab.info += ` [${TAB_LABELS.get(tab.info)}]`;
        }
        const open = new Token("container_code-group_open", "div", 1);
        const close = new Token("container_code-group_close", "div", -1);
        tokens.splice(start, tabs.length, open, ...tabs, close);
      }
    }
  });
}

/** Replaces Mermaid blocks with the component that draws them. */
export function diagrams(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("diagrams", ({ tokens }) => {
    for (const token of tokens) {
      if (token.type === "fence" && token.info === "mermaid") {
        token.type = "html_block";
        token.content = `<MermaidDiagram source="${markdown.utils.escapeHtml(token.content)}" />\n`;
      }
    }
  });
}

/** Styles indented code like fenced code, and keeps Vue from evaluating double braces in inline code. */
export function literalCode(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("literal-code", ({ tokens }) => {
    for (const token of tokens.flatMap((block) => block.children ?? block)) {
      if (token.type === "code_block") {
        token.type = "fence";
      } else if (token.type === "code_inline") {
        token.attrSet("v-pre", "");
      }
    }
  });
}
