/** Simulates the programs that its arguments name, and prints their results. Bundled for Node 20. */
import { simulateProgram } from './run-program.ts';

const results = [];
for (const file of process.argv.slice(2)) results.push(await simulateProgram(file));
console.log(JSON.stringify(results));
