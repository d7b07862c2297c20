// The server reads and writes all times in UTC. The reader sees and enters them in their own time zone.

const today = new Date().toDateString();

const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
const dayOf = at => at.toLocaleDateString([], { day: 'numeric', month: 'short' });
export const clockOf = at => at.toLocaleTimeString([], { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
export const inFull = at => dayOf(at) + ', ' + clockOf(at);

function showTime(time) {
  const at = new Date(time.dateTime);
  if (isNaN(at)) return;
  const minute = clockOf(at).slice(0, 5);
  time.title = `${at.getFullYear()}, ${inFull(at)} (${zone})`;
  time.textContent = 'ago' in time.dataset ? ago(at) : 'minute' in time.dataset ? minute
    : at.toDateString() === today ? clockOf(at) : dayOf(at) + ', ' + minute;
}

function showTimesInText(element) {
  element.textContent = element.textContent.replace(/(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC/g,
    (text, day, clock) => inFull(new Date(`${day}T${clock}Z`)));
}

function ago(at) {
  const seconds = Math.max(0, Math.round((Date.now() - at) / 1000));
  if (seconds < 60) return seconds + ' s ago';
  if (seconds < 3600) return Math.round(seconds / 60) + ' min ago';
  return seconds < 86400 ? Math.round(seconds / 3600) + ' h ago' : Math.round(seconds / 86400) + ' d ago';
}

export function showTimes(root) {
  root.querySelectorAll('time[datetime]').forEach(showTime);
  root.querySelectorAll('[data-times]').forEach(showTimesInText);
  root.querySelectorAll('[data-zone]').forEach(name => { name.textContent = zone; });
  root.querySelectorAll('input[data-value]').forEach(input => { // in the time zone of the reader
    const at = new Date(input.dataset.value);
    if (!isNaN(at)) input.defaultValue = new Date(at - at.getTimezoneOffset() * 60000).toISOString().slice(0, input.step ? 19 : 16);
  });
  root.querySelectorAll('.timeline li + li time').forEach(time => { // hides a time that equals the previous one
    const before = time.closest('li').previousElementSibling.querySelector('time');
    time.classList.toggle('same', before.title === time.title);
  });
}

// A time that Date cannot read, such as one in the year 20270, is sent as it is, and the server names its field.
document.addEventListener('formdata', event => {
  for (const [name, value] of [...event.formData]) {
    if (event.target.elements[name]?.type === 'datetime-local') event.formData.set(name, new Date(value).toJSON() ?? value);
  }
});
