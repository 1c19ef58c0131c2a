/** Numbers and times as text. */

/** In a cell without a value. */
export const NONE = '–';

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

const NUMBER = new Intl.NumberFormat('en');
/** The long style names the time zone. */
const TIME = new Intl.DateTimeFormat('en-GB', { timeStyle: 'long' });
const DATE_AND_TIME = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'long' });
const DAY_AND_TIME = new Intl.DateTimeFormat('en-GB', {
  weekday: 'short',
  day: 'numeric',
  month: 'short',
  hour: '2-digit',
  minute: '2-digit',
  timeZoneName: 'short',
});

/** @param {number} value */
export function number(value) {
  return NUMBER.format(value);
}

/**
 * Two units at most: "7 ms", "12 s", "2 min 4 s", "3 d 5 h".
 *
 * @param {number} ms
 */
export function duration(ms) {
  if (ms < SECOND) {
    return `${ms < 10 ? Number(ms.toFixed(1)) : Math.round(ms)} ms`;
  }
  if (ms < MINUTE) {
    return `${Number((ms / SECOND).toFixed(ms < 10 * SECOND ? 1 : 0))} s`;
  }
  if (ms < HOUR) {
    return `${Math.floor(ms / MINUTE)} min ${Math.floor((ms % MINUTE) / SECOND)} s`;
  }
  return ms < DAY
    ? `${Math.floor(ms / HOUR)} h ${Math.floor((ms % HOUR) / MINUTE)} min`
    : `${Math.floor(ms / DAY)} d ${Math.floor((ms % DAY) / HOUR)} h`;
}

/**
 * The time of day in the reader's time zone; with the date if it is not recent.
 *
 * @param {number} ageMs
 */
export function clock(ageMs) {
  return (ageMs < DAY / 2 ? TIME : DATE_AND_TIME).format(Date.now() - ageMs);
}

/**
 * "Sat 2 Jan, 11:42 CET", in the reader's time zone.
 *
 * @param {number} ms since 1970
 */
export function dayAndTime(ms) {
  return DAY_AND_TIME.format(ms);
}

/**
 * @param {number} count
 * @param {string} noun
 */
export function counted(count, noun) {
  return `${number(count)} ${noun}${count === 1 ? '' : 's'}`;
}
