// Line charts of a history. Pointing at one shows the values of that moment.

import {Component} from '../vendor/preact.mjs';
import {gapMillis, latestSample, orDash, sampleAt} from '../history.js';
import {clock, decimal, duration} from '../text.js';
import {html, Panel} from './basics.js';

const WIDTH = 600;
const HEIGHT = 100;
/** A run of samples that is narrower than this is drawn as a dot. */
const DOT_WIDTH = 6;
const SPAN_MILLIS_MIN = 60000;

/** The next round number, for the top of an axis. @param {number} value */
function roundedUp(value) {
  const unit = 10 ** Math.floor(Math.log10(value));
  return unit * ([1, 2, 3, 4, 6, 8].find(factor => factor * unit >= value) ?? 10);
}

/** The indexes of each unbroken run of known values. @param {SampleHistory} history @param {number[]} values */
function runs(history, values) {
  /** @type {number[][]} */
  const found = [];
  values.forEach((value, index) => {
    if (!Number.isFinite(value)) {
      return;
    }
    if (
      !Number.isFinite(values[index - 1]) ||
      history.atMillis[index] - history.atMillis[index - 1] > gapMillis(history)
    ) {
      found.push([]);
    }
    found[found.length - 1].push(index);
  });
  return found;
}

/** @typedef {{history: SampleHistory, chart: ChartDefinition}} ChartProps */

class Chart extends /** @type {typeof Component<ChartProps, {pointer: number | null}>} */ (Component) {
  /** @type {{pointer: number | null}} */
  state = {pointer: null};

  shouldComponentUpdate({history}, {pointer}) {
    return history !== this.props.history || pointer !== this.state.pointer;
  }

  /** @param {PointerEvent} event */
  point = event => {
    const box = /** @type {Element} */ (event.currentTarget).getBoundingClientRect();
    this.setState({pointer: ((event.clientX - box.x) / box.width) * WIDTH});
  };

  render() {
    const {
      history,
      chart: {title, lines, format = decimal},
    } = this.props;
    const {pointer} = this.state;
    const {atMillis, nowMillis} = history;
    const start = Math.min(atMillis[0], nowMillis - SPAN_MILLIS_MIN);
    const xs = atMillis.map(at => Math.round(((at - start) / (nowMillis - start)) * WIDTH));
    const readers = Object.values(lines).map(line => (typeof line === 'string' ? sample => sample(line) : line));
    const series = readers.map(value => atMillis.map((_, index) => value(sampleAt(history, index))));
    const peak = Math.max(0, ...series.flat().filter(Number.isFinite));
    const top = roundedUp(Math.max(1, peak));
    const pointed = pointer === null ? -1 : xs.findLastIndex(x => x <= pointer);
    const shown = pointed < 0 ? latestSample(history) : sampleAt(history, pointed);
    /** @param {number[]} values @param {number} line @param {number[]} run */
    const curve = (values, line, run) => {
      const points = run.map(index => `${xs[index]} ${(HEIGHT - (values[index] / top) * HEIGHT).toFixed(1)}`);
      const outline = `M${points.join('L')}h0`;
      const isShort = xs[run[run.length - 1]] - xs[run[0]] < DOT_WIDTH;
      return html`${line === 0 && html`<path class="area" d=${`${outline}V${HEIGHT}H${xs[run[0]]}z`} />`}
        <path class=${isShort ? 'dot' : undefined} d=${outline} />`;
    };
    const curves = series.map(
      (values, line) =>
        html`<g class="series-${line}">${runs(history, values).map(run => curve(values, line, run))}</g>`,
    );
    const legend = Object.keys(lines).map(
      (label, line) =>
        html`<small class="series-${line}">${label} <strong>${orDash(format, readers[line](shown))}</strong></small>`,
    );
    return html`<figure>
      <figcaption><span>${title}</span>${legend}</figcaption>
      <small class="axis">${format(top)}</small>
      <svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img"
        aria-label="${title}: at most ${format(peak)}"
        onPointerMove=${this.point} onPointerLeave=${() => this.setState({pointer: null})}>
        <path class="grid" d="M0 0H${WIDTH}M0 ${HEIGHT / 2}H${WIDTH}M0 ${HEIGHT}H${WIDTH}" />${curves.reverse()}
        ${pointed >= 0 && html`<path class="pointer" d="M${xs[pointed]} 0V${HEIGHT}" />`}</svg>
      <small class="axis"><span>${clock(new Date(start))}</span>
        <strong>${pointed >= 0 && clock(new Date(atMillis[pointed]))}</strong>
        <span>${clock(new Date(nowMillis))}</span></small>
    </figure>`;
  }
}

/** @param {{of: string, history?: SampleHistory, charts: ChartDefinition[]}} props */
export const Charts = ({of, history, charts}) =>
  html`<${Panel} title="History" get=${of}>${
    history && Object.keys(history.series).length > 0
      ? html`<div class="charts">
          ${charts.map(chart => html`<${Chart} key=${chart.title} history=${history} chart=${chart} />`)}</div>`
      : html`<p class="none">${
          history
            ? `No samples yet. One is taken every ${duration(history.intervalMillis)}, ` +
              'of the cluster and of its 100 oldest queues and caches.'
            : 'The history is unavailable.'
        }</p>`
  }<//>`;
