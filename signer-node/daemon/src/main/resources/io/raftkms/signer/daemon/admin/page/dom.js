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
 * Fills the body of a table, and hides its section if there are no rows.
 *
 * @param {string} selector
 * @param {Cell[][]} rows
 * @param {string[]} [notes] for each row, a text that is shown below it across the table; empty for none
 */
export function fillTable(selector, rows, notes) {
  const table = find(selector);
  const body = /** @type {HTMLTableSectionElement} */ (table.querySelector('tbody'));
  const heads = Array.from(table.querySelectorAll('thead th'), head => head.textContent ?? '');
  const step = notes === undefined ? 1 : 2;
  while (body.rows.length > step * rows.length) {
    body.deleteRow(-1);
  }
  rows.forEach((cells, index) => {
    const row = body.rows[step * index] ?? addRow(body, heads);
    cells.forEach((cell, column) => write(row.cells[column], cell));
    if (notes !== undefined) {
      const below = body.rows[step * index + 1] ?? addNote(body, heads.length);
      write(below.cells[0], notes[index]);
      below.hidden = notes[index] === '';
      row.classList.toggle('explained', !below.hidden);
    }
  });
  table.closest('section')?.toggleAttribute('hidden', rows.length === 0);
}

/**
 * The roles repeat what the elements mean: on a narrow screen the cells are no table cells to the browser.
 *
 * @param {HTMLTableSectionElement} body
 * @param {string[]} heads
 */
function addRow(body, heads) {
  const row = body.insertRow();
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

/**
 * @param {HTMLTableSectionElement} body
 * @param {number} columns
 */
function addNote(body, columns) {
  const row = body.insertRow();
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
