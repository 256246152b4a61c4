/** Cuts the power after unsynced changes to locked files, and prints what is left. Root must drop its privileges first. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { join } from 'node:path';
import { TracedDisk } from '../../../../harness/environments/tracer/disk/traced-disk.ts';
import { Tracer } from '../../../../harness/environments/tracer/tracer.ts';

const [program = '', directory = ''] = process.argv.slice(2);
const calls = `
  mkdir hidden sealed; printf old > hidden/a; printf old > sealed/a
  sync -f .; printf new 1<> hidden/a
  chmod 400 hidden/a; chmod 0 hidden sealed/a; chmod 555 sealed; : > commit; sync commit
  chmod 700 sealed; rm -rf sealed
  mkdir new; printf new > new/a; chmod 500 new; mv new sealed`;

const disk = new TracedDisk(directory, false);
const tracer = new Tracer(program, directory, [disk]);
const [launcher, ...words] = await tracer.launcher();
await once(spawn(launcher!, [...words, 'sh', '-ec', calls], { cwd: directory, stdio: 'inherit' }), 'exit');
await tracer.end();
disk.cache.losePower(() => 0);

const left: Record<string, string> = {};
for (const name of ['hidden', 'hidden/a', 'sealed', 'sealed/a']) {
  const path = join(directory, name);
  const stats = fs.statSync(path);
  fs.chmodSync(path, 0o700);
  left[name] = (stats.mode & 0o777).toString(8) + (stats.isFile() ? ` ${fs.readFileSync(path)}` : '');
}
console.log(JSON.stringify(left));
