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
 * Fills the body of a table, and hides its section if there are no rows.
 *
 * @param {string} selector
 * @param {Cell[][]} rows
 * @param {(cell: HTMLElement, index: number) => void} [explain] fills a cell below each row, across the table
 */
export function fillTable(selector, rows, explain) {
  const table = find(selector);
  const body = /** @type {HTMLTableSectionElement} */ (table.querySelector('tbody'));
  const heads = Array.from(table.querySelectorAll('thead th'), head => head.textContent ?? '');
  const step = explain === undefined ? 1 : 2;
  while (body.rows.length > step * rows.length) {
    body.deleteRow(-1);
  }
  rows.forEach((cells, index) => {
    const row = body.rows[step * index] ?? addRow(body, heads);
    cells.forEach((cell, column) => write(row.cells[column], cell));
    if (explain !== undefined) {
      const below = body.rows[step * index + 1] ?? addNote(body, heads.length);
      explain(below.cells[0], index);
      row.classList.add('explained');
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
