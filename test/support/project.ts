import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Writes files, by default into a new directory that is removed after the test. Scripts and binaries are executable. */
export function writeProject(files: Readonly<Record<string, string>>, directory = temporaryDirectory()): string {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text, { mode: /^#!|\0/.test(text) ? 0o755 : 0o644 });
  }
  return directory;
}

function temporaryDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'faultline-project-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true, maxRetries: 3 }));
  return path;
}

/** Makes the directory a git repository with one empty commit, and returns that commit. */
export function commitIn(directory: string): string {
  const settings = ['user.name=a', 'user.email=a@example.com', 'commit.gpgsign=false'].flatMap((one) => ['-c', one]);
  const git = (...args: string[]): string =>
    execFileSync('git', [...settings, ...args], { cwd: directory, stdio: 'pipe', encoding: 'utf8' });
  git('init');
  git('commit', '--allow-empty', '-m', 'a');
  return git('rev-parse', '--short', 'HEAD').trim();
}

/** A project whose system `notes` has one node, and keeps registers in memory. */
export const notesProject = (script = 'dist/notes.mjs', extra = ''): Record<string, string> => ({
  'faultline.config.mjs': "export default { systems: ['notes.yaml'] };\n",
  'notes.yaml': `name: notes
summary: registers in memory
start: { command: [node, '${script}', '{{clientPort}}'], nodes: 1 }
status: { request: { path: /up }, ready: status = 200 }
operations:
  read: { request: { path: '/{{key}}' }, answers: [{ when: status = 200, ok: body }] }
  write: { request: { method: PUT, path: '/{{key}}/{{value}}' }, answers: [{ when: status = 200, ok: true }] }
${extra}`,
  [script]: notesServer(),
});

export const notesServer = ({ isForgetful = false } = {}): string => `import http from 'node:http';
const notes = {};
http.createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (value !== undefined && ${!isForgetful}) notes[key] = value;
  response.end(notes[key] ?? 'null');
}).listen(Number(process.argv[2]), '127.0.0.1');
`;
