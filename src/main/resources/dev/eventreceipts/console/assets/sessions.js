// If the session has expired or was replaced, a reload leads to a current page, through the login if necessary.
// This tab then restores what the operator had entered.

import { withdrawAction } from './controls.js';
import { createBanner } from './responses.js';

export const isLogin = document.body.classList.contains('login');
const fields = () => [...document.querySelectorAll('main :is(input, textarea, select):not([type=hidden], .filter *)')];
const isChoice = field => field.type === 'radio' || field.type === 'checkbox';
const keyOf = field => [field.form.getAttribute('action'), field.name, isChoice(field) && field.value].join();
const propertyOf = field => isChoice(field) ? 'checked' : 'value';
const readOperator = () => document.querySelector('[data-operator]')?.dataset.operator;

let valuesBeforeResult; // if the page is the result of a POST, such as a preview: the values of the pages before it

export function isEdited(field) {
  if (isChoice(field)) return field.checked !== field.defaultChecked;
  if (field.options) return field.selectedIndex !== Math.max(0, [...field.options].findIndex(option => option.defaultSelected));
  return field.value !== field.defaultValue;
}

function readValues() {
  const edited = fields().filter(isEdited).map(field => [keyOf(field), field[propertyOf(field)]]);
  return { ...valuesBeforeResult, ...Object.fromEntries(edited) };
}

// A result cannot be loaded again, so a reload returns to its form, which then needs its values.
export function leavePage(isForResult) {
  valuesBeforeResult = isForResult ? readValues() : undefined;
}

export function reloadWithValues() {
  const values = readValues();
  if (Object.keys(values).length || valuesBeforeResult || document.body.ariaBusy) {
    sessionStorage.eventReceiptsForm = JSON.stringify({
      operator: readOperator(),
      page: location.pathname + location.search,
      values,
      wasResult: valuesBeforeResult !== undefined,
    });
  }
  location.reload();
}

function restoreValues(saved) {
  delete sessionStorage.eventReceiptsForm;
  if (saved.operator !== readOperator()) {
    showExpiry('The session of the previous operator had expired, so nothing was changed.');
    return;
  }
  if (saved.page !== location.pathname + location.search && !saved.returned) {
    sessionStorage.eventReceiptsForm = JSON.stringify({ ...saved, returned: true });
    location.replace(saved.page);
    return;
  }
  const restored = new Set();
  for (const field of fields()) {
    const value = saved.values[keyOf(field)];
    if (value === undefined) continue;
    field[propertyOf(field)] = value;
    withdrawAction(field.form);
    if (field[propertyOf(field)] === value) restored.add(keyOf(field)); // A list may have lost the option.
    field.closest('details')?.setAttribute('open', '');
  }
  showExpiry(`Your session had expired, so nothing was changed. ${describeValues(saved, restored.size)}`.trim());
}

function describeValues(saved, restoredCount) {
  const count = Object.keys(saved.values).length;
  if (count === 0) return '';
  if (restoredCount === 0) return 'What you entered could not be kept, because this page has no field for it.';
  if (saved.wasResult) return 'Start again with this form.';
  return restoredCount === count ? 'What you entered is still here.' : 'Only a part of what you entered is still here.';
}

function showExpiry(text) {
  document.querySelector('main').prepend(createBanner('expired', 'status', text));
}

if (!isLogin && sessionStorage.eventReceiptsForm) restoreValues(JSON.parse(sessionStorage.eventReceiptsForm));
