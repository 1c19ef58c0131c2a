/**
 * Puts text into the page. Text of members is only ever set as text, never as HTML. What has not changed is left alone,
 * so that a reader can select and copy it.
 *
 * @typedef {'good' | 'idle' | 'warn' | 'bad'} Shade colours a text that says the same
 * @typedef {string | {text: string, shade: Shade}} Cell
 */

/**
 * @param {string} selector
 * @returns {HTMLElement}
 */
export function find(selector) {
  const found = document.querySelector(selector);
  if (!(found instanceof HTMLElement)) {
    throw new Error(`the page has no ${selector}`);
  }
  return found;
}

/**
 * @param {Element} element
 * @param {Cell} cell
 */
export function write(element, cell) {
  const text = typeof cell === 'string' ? cell : cell.text;
  const shade = typeof cell === 'string' ? null : cell.shade;
  if (element.textContent !== text) {
    element.textContent = text;
  }
  if (shade === null) {
    element.removeAttribute('data-shade');
  } else {
    element.setAttribute('data-shade', shade);
  }
}

/**
 * Gives an element this many children, and keeps those that it has.
 *
 * @param {Element} parent
 * @param {number} count
 * @param {string} tag of new children
 */
export function children(parent, count, tag) {
  while (parent.children.length > count) {
    parent.lastElementChild?.remove();
  }
  while (parent.children.length < count) {
    parent.append(document.createElement(tag));
  }
  return /** @type {HTMLElement[]} */ (Array.from(parent.children));
}

/**
 * Gives an element one child for each key, in this order. A child stays with its key, and so does the focus.
 *
 * @param {Element} parent
 * @param {string[]} keys all different
 * @param {(index: number) => HTMLElement} make a new child
 */
export function keyed(parent, keys, make) {
  const focused = document.activeElement;
  const present = /** @type {HTMLElement[]} */ (Array.from(parent.children));
  const byKey = new Map(present.map(child => [child.dataset.key, child]));
  const wanted = keys.map((key, index) => byKey.get(key) ?? make(index));
  const kept = new Set(wanted);
  present.filter(child => !kept.has(child)).forEach(child => child.remove());
  let next = parent.firstElementChild;
  wanted.forEach((child, index) => {
    child.dataset.key = keys[index];
    if (child === next) {
      next = child.nextElementSibling;
    } else {
      parent.insertBefore(child, next);
    }
  });
  // An element that is moved loses the focus.
  if (focused instanceof HTMLElement && focused !== document.activeElement) {
    focused.focus({ preventScroll: true });
  }
  return wanted;
}

/**
 * Fills the body of a table, and hides its section if there are no rows.
 *
 * @param {string} selector
 * @param {(Cell | ((cell: HTMLElement) => void))[][]} rows a function fills its cell itself
 * @param {object} [options]
 * @param {(cell: HTMLElement, index: number) => void} [options.explain] fills a cell below each row, across the table
 * @param {string[]} [options.keys] one for each row, if rows can move while they have the focus
 */
export function fillTable(selector, rows, { explain, keys = rows.map((_, index) => String(index)) } = {}) {
  const table = find(selector);
  const body = /** @type {HTMLTableSectionElement} */ (table.querySelector('tbody'));
  const heads = Array.from(table.querySelectorAll('thead th'), head => head.textContent ?? '');
  const step = explain === undefined ? 1 : 2;
  keyed(
    body,
    keys.flatMap(key => [key, `below ${key}`].slice(0, step)),
    index => (index % step === 0 ? newRow(heads) : newNote(heads.length)),
  );
  rows.forEach((cells, index) => {
    const row = body.rows[step * index];
    cells.forEach((cell, at) => (typeof cell === 'function' ? cell(row.cells[at]) : write(row.cells[at], cell)));
    if (explain !== undefined) {
      explain(body.rows[step * index + 1].cells[0], index);
      row.classList.add('explained');
    }
  });
  table.closest('section')?.toggleAttribute('hidden', rows.length === 0);
}

/**
 * The roles repeat what the elements mean: on a narrow screen the cells are no table cells to the browser.
 *
 * @param {string[]} heads
 */
function newRow(heads) {
  const row = document.createElement('tr');
  row.setAttribute('role', 'row');
  heads.forEach((head, column) => {
    const cell = document.createElement(column === 0 ? 'th' : 'td');
    cell.setAttribute('role', column === 0 ? 'rowheader' : 'cell');
    if (column === 0) {
      cell.setAttribute('scope', 'row');
    }
    cell.setAttribute('data-head', head);
    row.append(cell);
  });
  return row;
}

/** @param {number} columns */
function newNote(columns) {
  const row = document.createElement('tr');
  row.setAttribute('role', 'row');
  row.className = 'explanation';
  const cell = row.insertCell();
  cell.setAttribute('role', 'cell');
  cell.colSpan = columns;
  return row;
}

/**
 * Fills a list. Each item has one or more parts, which become spans.
 *
 * @param {Element} list
 * @param {Cell[][]} items
 */
export function fillList(list, items) {
  while (list.children.length > items.length) {
    list.lastElementChild?.remove();
  }
  items.forEach((parts, index) => {
    const item = list.children[index] ?? list.appendChild(document.createElement('li'));
    while (item.children.length > parts.length) {
      item.lastElementChild?.remove();
    }
    parts.forEach((part, place) => {
      if (place > 0 && item.children.length <= place) {
        item.append(' ');
      }
      write(item.children[place] ?? item.appendChild(document.createElement('span')), part);
    });
  });
}
