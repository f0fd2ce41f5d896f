// Draws the throughput and latency charts with uPlot, and states their values in text.

import {h, render} from './dom.js';
import {clock, compact, latency, rate} from './format.js';
import {WINDOW_MILLIS} from './traffic.js';
import uPlot from './uplot/uPlot.esm.js';

const HEIGHT = 160;
const WINDOW_MILLIS_MIN = 60_000;
const DASHES = {solid: [], dashed: [7, 4], dotted: [2, 3]};

export const THROUGHPUT = {
  series: [
    {key: 'commits', label: 'Commits', line: 'solid'},
    {key: 'completed', label: 'Completed', line: 'dashed'},
    {key: 'failed', label: 'Failed', line: 'dotted'},
  ],
  text: value => `${rate(value)}/s`,
  scale: {range: (plot, min, max) => [0, Math.max(max ?? 0, 4) * 1.1]},
  axis: {values: (plot, splits) => splits.map(compact)},
};

export const LATENCY = {
  series: [{key: 'p50', label: 'Median', line: 'solid'}, {key: 'p99', label: '99th percentile', line: 'dashed'}],
  text: latency,
  // Logarithmic, so that the seconds of one election do not flatten the milliseconds around it.
  scale: {
    distr: 3,
    range: (plot, min, max) => [10 ** Math.floor(Math.log10(min ?? 1)), 10 ** Math.floor(Math.log10(max ?? 10) + 1)],
  },
  axis: {
    splits: (plot, axis, min, max) => [0.001, 0.01, 0.1, 1, 10, 100, 1e3, 1e4, 1e5].filter(n => n >= min && n <= max),
    filter: (plot, splits) => splits,
    values: (plot, splits) => splits.map(latency),
  },
};

export class Chart {
  element = document.createElement('div');
  #kind;
  #points = [];
  #plot = null;
  #resizes = new ResizeObserver(() => requestAnimationFrame(() => this.#fit()));

  constructor(kind) {
    this.#kind = kind;
    this.#describe();
    this.#resizes.observe(this.element);
  }

  show(points) {
    this.#points = points;
    this.#plot?.setData(this.#data());
    this.#describe();
  }

  destroy() {
    this.#resizes.disconnect();
    this.#plot?.destroy();
    this.#plot = null;
  }

  #fit() {
    const width = this.element.clientWidth;
    if (!width) return;
    if (this.#plot) this.#plot.setSize({width, height: HEIGHT});
    else this.#plot = new uPlot(this.#options(width), this.#data(), this.element.querySelector('.plot'));
  }

  #data() {
    const keys = ['at', ...this.#kind.series.map(series => series.key)];
    return keys.map(key => this.#points.map(point => point[key] ?? null));
  }

  /** States the values under the pointer, or else the newest. */
  #describe() {
    const pointed = this.#points[this.#plot?.cursor.idx];
    const point = pointed ?? this.#points.at(-1);
    const none = point?.completed === 0 && point.failed === 0 && this.#kind === LATENCY ? 'no commands' : 'no data';
    render(this.element,
      h('dl.readings', null, this.#kind.series.map(({key, label, line}) => h('div', {'data-series': key},
        h('dt', null, h(`span.line.${line}`, {'aria-hidden': 'true'}), label),
        h('dd', null, point?.[key] == null ? h('span.none', null, none) : this.#kind.text(point[key]))))),
      h('div.plot', {'aria-hidden': 'true', 'data-time': pointed && clock(pointed.at), mount() {}}));
  }

  #options(width) {
    // Read at each redraw, so that the chart follows a change between light and dark.
    const color = name => () => getComputedStyle(this.element).getPropertyValue(name);
    const axis = {stroke: color('--muted'), font: '11px system-ui, sans-serif', ticks: {show: false}};
    return {
      width,
      height: HEIGHT,
      ms: 1,
      padding: [8, 24, 0, 0],
      legend: {show: false},
      cursor: {y: false, drag: {x: false, y: false}, points: {show: false}},
      hooks: {setCursor: [() => this.#describe()]},
      scales: {x: {range: () => this.#timeRange()}, y: this.#kind.scale},
      axes: [
        {...axis, size: 24, space: 90, grid: {show: false}, values: (plot, splits) => splits.map(clock)},
        {...axis, size: 56, grid: {stroke: color('--border'), width: 1}, ...this.#kind.axis},
      ],
      series: [{}, ...this.#kind.series.map(({line}) => ({
        stroke: color(`--line-${line}`),
        width: 2,
        dash: DASHES[line].map(pixels => pixels * devicePixelRatio),
        points: {show: false, size: 5, fill: color(`--line-${line}`), filter: isolatedPoints},
      }))],
    };
  }

  #timeRange() {
    const end = this.#points.at(-1)?.at ?? Date.now();
    return [end - Math.min(WINDOW_MILLIS, Math.max(WINDOW_MILLIS_MIN, end - (this.#points[0]?.at ?? end))), end];
  }
}

/** A value between two gaps has no line, so it gets a dot. */
function isolatedPoints(plot, series) {
  const values = plot.data[series];
  return values.flatMap((value, i) => value != null && values[i - 1] == null && values[i + 1] == null ? [i] : []);
}
