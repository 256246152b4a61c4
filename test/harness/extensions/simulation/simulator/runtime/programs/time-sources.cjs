// Every way to read the time agrees with `Date.now`, which is months from the real time in a simulation.
const vm = require('node:vm');

const format = new Intl.DateTimeFormat('sv', { dateStyle: 'short', timeStyle: 'medium' });
const { Temporal } = globalThis;
const sources = {
  format: () => Date.parse(format.format()),
  formatToParts: () => Date.parse(format.formatToParts().reduce((text, { value }) => text + value, '')),
  context: () => vm.runInNewContext('Date.now()'),
  compiled: () => vm.compileFunction('return new Date()', [], { parsingContext: vm.createContext() })(),
  file: () => new File([], 'name').lastModified,
  event: () => performance.timeOrigin + new Event('name').timeStamp,
  ...(Temporal && {
    instant: () => Temporal.Now.instant().epochMilliseconds,
    zoned: () => Temporal.Now.zonedDateTimeISO('Asia/Tokyo').epochMilliseconds,
    plain: () => Date.parse(Temporal.Now.plainDateTimeISO().toString()),
  }),
};
for (const [name, read] of Object.entries(sources)) {
  const before = Date.now();
  const time = read();
  const after = Date.now();
  console.log(name, time > before - 2000 && time < after + 2000);
}
console.log(new File([], 'name', { lastModified: 5 }).lastModified, Object.keys(vm.createContext({ own: 1 })));
