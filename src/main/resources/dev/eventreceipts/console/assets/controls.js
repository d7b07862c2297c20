// The small controls of the pages.

import { createBanner } from './responses.js';
import { showTimes } from './times.js';

export function prepare(root) {
  showTimes(root);
  root.querySelectorAll('button[data-copy], button[data-unfold], .filter').forEach(control => { control.hidden = false; });
}

// shows only the rows that contain the text, folded ones too
function filterRows(input) {
  const scope = input.closest('[data-filtered]');
  const text = input.value.trim().toLowerCase();
  scope.querySelectorAll('[data-row]').forEach(row => { row.hidden = !row.textContent.toLowerCase().includes(text); });
  scope.querySelectorAll('details.more').forEach(more => { more.open = text !== ''; });
}

// "Select all" selects the rows, and ends as soon as one of them is deselected
function selectMessages(box) {
  const all = box.form.querySelector('.select-all input');
  if (box === all) box.form.querySelectorAll('[name=message]').forEach(row => { row.checked = all.checked; });
  else if (all && !box.checked) all.checked = false;
}

// The button below a preview acts on the values of that preview, so it must not outlast them.
export function withdrawAction(form) {
  if (!form?.matches('[data-previews]')) return;
  const text = 'This preview is out of date. Send the form above again.';
  document.querySelector('form[data-previewed]')?.replaceWith(createBanner('warn', 'status', text));
}

document.addEventListener('input', event => {
  withdrawAction(event.target.form);
  if (event.target.matches('.select-all input, [name=message]')) selectMessages(event.target);
  if (event.target.closest('.filter')) filterRows(event.target);
});

document.addEventListener('htmx:load', event => prepare(event.target)); // the page, and each part that htmx replaces

document.addEventListener('click', async event => {
  const button = event.target.closest('button[data-copy]');
  if (!button) return;
  await navigator.clipboard.writeText(button.closest('section').querySelector('pre').textContent);
  button.textContent = 'Copied';
});

document.addEventListener('click', event => {
  const section = event.target.closest('button[data-unfold]')?.closest('section');
  section?.querySelectorAll('details').forEach(details => { details.open = true; });
});

// when the search reaches an event that an index has found ahead of it, the event is listed only once
document.addEventListener('htmx:load', event => {
  const link = event.target.matches('#events > tbody') && event.target.querySelector('.row');
  if (link) document.querySelector(`#ahead ~ tbody:has([href="${link.getAttribute('href')}"])`)?.remove();
});
