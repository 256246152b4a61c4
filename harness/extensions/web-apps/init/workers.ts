/** Finds the command of a worker that no script or framework names. */
import type { Program } from './findings.ts';
import type { Project } from './project.ts';
import { literal } from './yaml-text.ts';

const from = 'Procfile';

/** A command that sets variables or needs a shell is left to the user. */
export function procfileWorkers(project: Project): Program[] {
  const lines = project.has(from)
    ? project.code(from).matchAll(/^[\w-]*(?:worker|jobs|sidekiq|celery)[\w-]*:(.+)/gm)
    : [];
  return [...lines].slice(0, 2).flatMap(([, line]) => {
    const command = line!.trim().split(/\s+/);
    if (command.includes('beat')) return [];
    const isPlain =
      /^(node|python3?|celery|rq|bundle|bin\/\w+)$/.test(command[0]!) && !/[^\w\s=,.:/@-]|env|:\/\//i.test(line!);
    if (!isPlain)
      project.notes.missing.push(`a plain command for the worker in ${from}: add it as a role with ports: 0`);
    return isPlain ? [{ command, from }] : [];
  });
}

/** A file that no other file imports is a program of its own. */
export function workerFiles(project: Project): Program[] {
  const [file] = project.find(/^(src\/)?worker\.[cm]?js$/);
  if (file === undefined || /\bworker_threads\b/.test(project.code(file))) return [];
  const isImported = project
    .find(/^(src\/)?[^/]+\.[cm]?js$/)
    .some((other) => /\/worker(\.[cm]?js)?['"]/.test(project.code(other)));
  return isImported ? [] : [{ command: ['node', literal(file)], from: file }];
}
