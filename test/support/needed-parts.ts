/** `node needed-parts.ts [changed | PART | PATH...]` prints the parts whose programs `.ci/prepare` must install. */
import { extensionNames, isRealTime, partOf, smokeTests } from './parts.ts';
import { selectionOf } from './selection.ts';

// Only tests in real time start servers. What the others need is always installed.
const files = [...selectionOf(process.argv.slice(2)).files].filter(
  (file) => isRealTime(file) && !smokeTests.includes(file),
);
const parts = new Set(files.map(partOf));
if (extensionNames.some((name) => parts.has(name))) parts.add('extensions');
console.log([...parts].join(' '));
