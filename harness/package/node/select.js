// Makes a clone use the machine's Node if that is new enough. `prepare` runs this again with the machine's Node if the
// pinned one cannot start, as on Alpine. It is CommonJS without types, so that any Node can load it.
// Not execa: it needs a newer Node.
const { execFileSync } = require('node:child_process');
const { realpathSync, rmSync, symlinkSync } = require('node:fs');
const { join } = require('node:path');
const { optionalDependencies } = require('./package.json');

const link = join(__dirname, '../../../node_modules/.bin/node');
const machine = realpathSync(process.env.npm_node_execpath ?? process.execPath);
const { compare } = new Intl.Collator('en', { numeric: true });
const [oldestPinned] = Object.values(optionalDependencies).sort(compare);
const version = execFileSync(machine, ['--version'], { encoding: 'utf8' }).trim().slice(1);

if (compare(version, oldestPinned) < 0) requirePinned();
else if (process.platform !== 'win32' && !isLinked()) {
  rmSync(link, { force: true });
  symlinkSync(machine, link);
}

function isLinked() {
  try {
    return realpathSync(link) === machine;
  } catch {
    return false;
  }
}

function requirePinned() {
  if (compare(process.versions.node, oldestPinned) >= 0) return;
  console.error(
    `the Node that faultline pins does not run here: install Node ${oldestPinned} or later (this is ${version})`,
  );
  process.exitCode = 1;
}
