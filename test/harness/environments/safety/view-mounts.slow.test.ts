/** The view on the mounts of real machines. Only root can prepare them, and then becomes an ordinary user. */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { hasNamespaces } from '../namespaces/agents.ts';
import { scratchDirectory } from './start-roles.ts';

const nobody = 65_534;

/** Opens a view in `project`, and runs a script there. It loads its modules while it still may read the clone. */
const inView = `
import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { OverlayView } from '${join(import.meta.dirname, '../../../../harness/environments/local/view/overlay-view.ts')}';
import { OverlayLimits } from '${join(import.meta.dirname, '../../../../harness/environments/local/view/overlay-limits.ts')}';
import { enteringWords } from '${join(import.meta.dirname, '../../../../harness/support/view-entry.ts')}';
process.setgroups([]);
process.setgid(${nobody});
process.setuid(${nobody});
const dataRoot = mkdtempSync(process.env.TMPDIR + '/run-');
const view = await OverlayView.open({ dataRoot, folder: process.cwd(), store: dataRoot, shared: [], parent: [] });
const [program, ...words] = [...enteringWords(view.entry), 'sh', '-ec', process.argv[1]];
try {
  const limits = new OverlayLimits(view);
  for (const path of process.argv.slice(2)) limits.recordChange(path);
  console.log(limits.metWith([]) ?? '');
  execFileSync(program, words, { stdio: 'inherit' });
} finally {
  await view.close();
}`;

function machine() {
  const root = scratchDirectory(onTestFinished);
  const project = join(root, 'project');
  for (const directory of ['project/build', 'project/packages', 'tmp', 'sockets', 'volume'])
    mkdirSync(join(root, directory), { recursive: true });
  writeFileSync(join(project, 'build/old'), '');
  writeFileSync(join(project, 'large.db'), Buffer.alloc(17 * 2 ** 20));
  const run = async (mounts: string, script: string, ...changed: string[]) => {
    const prepare = `chown -R ${nobody}:${nobody} ..\n${mounts}\nexec "$@"`;
    const node = [process.execPath, '--input-type=module', '-e', inView, script, ...changed];
    const env = { HOME: root, TMPDIR: join(root, 'tmp') };
    return (
      await execa('unshare', ['--mount', 'sh', '-ec', prepare, 'sh', ...node], { cwd: project, env })
    ).stdout.trim();
  };
  return { root, run };
}

describe.runIf(hasNamespaces && process.getuid?.() === 0)("an ordinary user's view", () => {
  test("has systemd's journal, whose mount has locked flags", async () => {
    const mounts = 'mount -t tmpfs -o nosuid,nodev,noexec,mode=755 tmpfs /run; mkdir -p /run/systemd/journal';
    expect(await machine().run(mounts, 'ls /run/systemd')).toBe('journal');
  });

  test('replaces an older directory, although TMPDIR has no extended attributes', async () => {
    const mounts = 'mount -t ramfs -o mode=1777 ramfs ../tmp';
    expect(await machine().run(mounts, 'rm -r build; mkdir build; ls -A build; echo done')).toBe('done');
  });

  test('lets a project with a mount change like any other', async () => {
    const script = 'test -p build/pipe; echo x >> large.db; ln large.db build/link; rm -r build; ls';
    expect(await machine().run('mkfifo build/pipe; mount -t tmpfs tmpfs packages', script)).toBe('large.db\npackages');
  });

  test("takes new files in a directory of the project that is another user's", async () => {
    expect(await machine().run('mkdir -m 1777 build/locks', 'touch build/locks/new; ls build/locks')).toBe('new');
  });

  test("predicts that a change below another user's directory fails, unless it would fail outside too", async () => {
    const { root, run } = machine();
    const prepare = 'mkdir -p ../volume/system; mkdir -p -m 1777 ../volume/locks';
    const create = 'touch ../volume/locks/new 2>/dev/null || echo refused';
    const changed = ['project/build/new', 'volume/system/new', 'volume/locks/new'].map((path) => join(root, path));
    expect(await run(prepare, create, ...changed)).toMatch(/cannot change \S+locks\/new, because .*\nrefused$/);
  });

  test('keeps a read-only mount read-only, and its sockets out of reach', async () => {
    const { root, run } = machine();
    const server = createServer((socket) => socket.end()).listen(join(root, 'sockets/db'));
    onTestFinished(() => void server.close());
    chmodSync(join(root, 'sockets/db'), 0o777);
    const connect = `python3 -c "import socket; print(socket.socket(socket.AF_UNIX).connect_ex('../volume/db') != 0)"`;
    const script = `PATH=/usr/bin; ${connect}; touch ../volume/new 2>/dev/null || echo refused`;
    expect(await run('mount -o bind,ro ../sockets ../volume', script)).toBe('True\nrefused');
  });
});
