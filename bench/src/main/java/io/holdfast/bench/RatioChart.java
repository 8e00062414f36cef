package io.holdfast.bench;

import static io.holdfast.bench.ReportText.format;

import java.util.List;

/** Draws the {@linkplain Headline headlines} as an SVG bar chart, with a colour for each number of instances. */
record RatioChart(Results results, List<Integer> instances) {

    private static final List<String> COLOURS = List.of("#1f5fa8", "#d9822b", "#3a9a5c", "#8a56ac");
    private static final int WIDTH = 960;
    private static final int LEFT = 430;
    private static final int BAR_MAX = 490;
    private static final int TOP = 42;
    private static final int BAR_HEIGHT = 15;
    private static final int GAP = 7;

    String svg() {
        var headlines = Headline.measured(results, instances);
        double highest = headlines.stream()
                .flatMap(it -> instances.stream().flatMap(count -> it.ratio(results, count).stream()))
                .reduce(1.0, Math::max);
        double scale = BAR_MAX / highest;
        int rowHeight = instances.size() * BAR_HEIGHT + GAP;
        int bottom = TOP + headlines.size() * rowHeight;
        var svg = new StringBuilder(format("""
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %1$d %2$d" width="%1$d" font-family="sans-serif" font-size="13">
                <title>Holdfast's rate divided by the peer's</title>
                <rect width="%1$d" height="%2$d" fill="#fff"/>
                <path d="M%3$.0f 36V%4$d" stroke="#999" stroke-dasharray="3"/>
                <text x="%3$.0f" y="%5$d" text-anchor="end">as fast as the peer</text>
                """, WIDTH, bottom + 24, LEFT + scale, bottom, bottom + 15));
        for (int series = 0; series < instances.size(); series++) {
            int x = LEFT + series * BAR_MAX / instances.size();
            svg.append(bar(x, 12, 14, series, ReportText.count(instances.get(series), "instance")));
        }
        for (int row = 0; row < headlines.size(); row++) {
            svg.append(row(headlines.get(row), TOP + row * rowHeight, scale));
        }
        return svg.append("</svg>\n").toString();
    }

    private String row(Headline headline, int top, double scale) {
        var svg = new StringBuilder(format(
                "<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s (%s)</text>\n",
                LEFT - 10,
                top + instances.size() * BAR_HEIGHT / 2 + 4,
                headline.workload(),
                ReportText.product(headline.peer())));
        for (int series = 0; series < instances.size(); series++) {
            var ratio = headline.ratio(results, instances.get(series));
            if (ratio.isPresent()) {
                svg.append(
                        bar(LEFT, top + series * BAR_HEIGHT, ratio.get() * scale, series, format("%.2f", ratio.get())));
            }
        }
        return svg.toString();
    }

    private static String bar(int x, int y, double width, int series, String label) {
        return format(
                "<rect x=\"%d\" y=\"%d\" width=\"%.0f\" height=\"%d\" fill=\"%s\"/><text x=\"%.0f\" y=\"%d\">%s</text>\n",
                x, y, width, BAR_HEIGHT - 1, COLOURS.get(series % COLOURS.size()), x + width + 4, y + 12, label);
    }
}
