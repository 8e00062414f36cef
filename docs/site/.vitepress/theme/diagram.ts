import { useData } from "vitepress";
import { defineComponent, h, onMounted, ref, watch } from "vue";

let drawings = 0;

/** Draws a Mermaid diagram in the browser, in the colours of the current theme. */
export const MermaidDiagram = defineComponent({
  props: { source: { type: String, required: true } },
  setup(props) {
    const { isDark } = useData();
    const svg = ref("");

    async function draw(): Promise<void> {
      const { default: mermaid } = await import("mermaid");
      mermaid.initialize({ startOnLoad: false, theme: isDark.value ? "dark" : "neutral" });
      svg.value = (await mermaid.render(`diagram-${drawings++}`, props.source)).svg;
    }

    onMounted(draw);
    watch(isDark, draw);
    return () => h("div", { class: "diagram", tabindex: 0, innerHTML: svg.value });
  },
});
