const fs = require('node:fs');

process.chdir(process.env.DATA);
try {
  process.loadEnvFile();
} catch (error) {
  console.log(error.code);
}
fs.writeFileSync('.env', '# comment\nGREETING="hello there"\nKEPT=from the file\n');
process.env.KEPT = 'from the process';
process.loadEnvFile();
console.log(process.env.GREETING, process.env.KEPT);

const timer = setTimeout(() => undefined, 1);
process.unref?.(timer);
console.log(timer.hasRef());
for (const target of [fs, process])
  process.finalization?.register(target, (it, event) => console.log(it === fs, event));
process.finalization?.unregister(process);
