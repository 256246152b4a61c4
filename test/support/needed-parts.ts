/** `node needed-parts.ts [changed | PART | PATH...]` prints the parts whose programs `.ci/prepare` must install. */
import { isRealTime, partOf, samples } from './parts.ts';
import { selectionOf } from './selection.ts';

// Only tests in real time start servers. What the others need is always installed.
const files = [...selectionOf(process.argv.slice(2)).files].filter(isRealTime);
console.log([...new Set(files.map((file) => (samples.includes(file) ? 'core' : partOf(file))))].join(' '));
