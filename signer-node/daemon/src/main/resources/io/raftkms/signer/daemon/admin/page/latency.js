import { fillList, find, write } from './dom.js';
import { duration, number } from './text.js';

/** uPlot comes as a plain script before this module. */
const uPlot = /** @type {any} */ (window).uPlot;

const HEIGHT = 200;
/** Of page.css: --series-0 and so on. */
const COLOURS = 5;
const MINUTE_S = 60;

/**
 * The slowest answers of the last minutes, for each member. The scale is logarithmic: a failover takes a hundred times
 * as long as a signature, and both must be visible.
 */
export class LatencyPlot {
  /** @param {HTMLElement} place */
  constructor(place) {
    this.place = place;
    this.plot = /** @type {any} */ (null);
    this.names = '';
    this.live = /** @type {import('./reports.js').Live | null} */ (null);
    new ResizeObserver(() => this.plot?.setSize(this.size())).observe(place);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.drawAnew());
  }

  /** @param {import('./reports.js').Live} live */
  show(live) {
    this.live = live;
    const names = JSON.stringify(live.members.map(member => member.name));
    if (this.plot === null || names !== this.names) {
      this.names = names;
      this.drawAnew();
    } else {
      this.plot.setData(columns(live));
    }
    write(find('#latency-text'), summary(live));
  }

  size() {
    return { width: this.place.clientWidth, height: HEIGHT };
  }

  drawAnew() {
    if (this.live === null) {
      return;
    }
    this.plot?.destroy();
    this.plot = new uPlot(this.options(this.live), columns(this.live), this.place);
    const legend = find('#latency-legend');
    fillList(
      legend,
      this.live.members.map(member => [`member ${member.name}`]),
    );
    Array.from(legend.children).forEach((item, index) => item.setAttribute('data-series', `${index % COLOURS}`));
  }

  /** @param {import('./reports.js').Live} live */
  options(live) {
    const axis = {
      stroke: colour('--quiet'),
      font: '12px system-ui, sans-serif',
      grid: { stroke: colour('--line'), width: 1 },
      ticks: { show: false },
    };
    const minutes = Math.round((longest(live) * live.period_ms) / 1000 / MINUTE_S);
    const everyMinute = Array.from({ length: minutes + 1 }, (_, index) => (index - minutes) * MINUTE_S);
    return {
      ...this.size(),
      legend: { show: false },
      cursor: { show: false },
      scales: {
        x: { time: false, range: [-minutes * MINUTE_S, live.period_ms / 1000] },
        y: { distr: 3, range: decades },
      },
      axes: [
        { ...axis, splits: everyMinute, values: everyMinute.map(at => (at === 0 ? 'now' : `${at / MINUTE_S} min`)) },
        { ...axis, size: 56, splits: powersOfTen, filter: all, values: durations },
      ],
      series: [{}, ...live.members.map((member, index) => series(member.name, index))],
      hooks: { draw: [(/** @type {any} */ plot) => this.markLeaders(plot)] },
    };
  }

  /**
   * A dashed line at every new leader.
   *
   * @param {any} plot
   */
  markLeaders(plot) {
    const { ctx, bbox } = plot;
    ctx.save();
    ctx.strokeStyle = colour('--text');
    ctx.lineWidth = devicePixelRatio;
    ctx.setLineDash([4 * devicePixelRatio, 4 * devicePixelRatio]);
    ctx.beginPath();
    for (const change of this.live?.leaders ?? []) {
      const x = plot.valToPos(-change.age_ms / 1000, 'x', true);
      if (change.leader !== null && x >= bbox.left) {
        ctx.moveTo(x, bbox.top);
        ctx.lineTo(x, bbox.top + bbox.height);
      }
    }
    ctx.stroke();
    ctx.restore();
  }
}

/**
 * @param {string} label
 * @param {number} index
 */
function series(label, index) {
  return {
    label,
    width: 0,
    fill: colour(`--series-${index % COLOURS}`),
    paths: uPlot.paths.bars({ size: [0.9, 12, 2] }),
    points: { show: false },
  };
}

/** @param {string} name */
function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

/** @param {import('./reports.js').Live} live */
function longest(live) {
  return Math.max(0, ...live.members.map(member => member.requests.length));
}

/**
 * Seconds before now, then one column for each member.
 *
 * @param {import('./reports.js').Live} live
 * @returns {(number | null)[][]}
 */
function columns(live) {
  const ages = Array.from({ length: longest(live) }, (_, index) => index).reverse();
  return [
    ages.map(age => (-age * live.period_ms) / 1000),
    ...live.members.map(member => ages.map(age => (member.requests[age] > 0 ? member.slowest_ms[age] : null))),
  ];
}

/**
 * From a millisecond, or less if an answer was faster, up to a full power of ten.
 *
 * @param {any} _ the plot
 * @param {number | null} min
 * @param {number | null} max
 */
function decades(_, min, max) {
  return [min !== null && min < 1 ? 0.1 : 1, Math.max(100, 10 ** Math.ceil(Math.log10(max ?? 1)))];
}

/**
 * @param {any} _ the plot
 * @param {number} axis
 * @param {number} min
 * @param {number} max
 */
function powersOfTen(_, axis, min, max) {
  const powers = [];
  for (let power = min; power <= max; power *= 10) {
    powers.push(power);
  }
  return powers;
}

/**
 * By default uPlot leaves out some labels of a logarithmic axis.
 *
 * @param {any} _ the plot
 * @param {number[]} splits
 */
function all(_, splits) {
  return splits;
}

/**
 * @param {any} _ the plot
 * @param {number[]} splits in ms
 */
function durations(_, splits) {
  return splits.map(duration);
}

/** @param {import('./reports.js').Live} live */
function summary(live) {
  const minute = Math.round((MINUTE_S * 1000) / live.period_ms);
  const minutes = Math.round((longest(live) * live.period_ms) / 1000 / MINUTE_S);
  return `${span(live, minute, 'Last minute')} ${span(live, longest(live), `Last ${minutes} minutes`)}`;
}

/**
 * @param {import('./reports.js').Live} live
 * @param {number} periods
 * @param {string} name
 */
function span(live, periods, name) {
  const requests = live.members
    .flatMap(member => member.requests.slice(0, periods))
    .reduce((sum, one) => sum + one, 0);
  const slowest = Math.max(0, ...live.members.flatMap(member => member.slowest_ms.slice(0, periods)));
  return requests === 0
    ? `${name}: no requests.`
    : `${name}: ${number(requests)} requests, the slowest took ${duration(slowest)}.`;
}
