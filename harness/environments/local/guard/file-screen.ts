/** Without namespaces: refuses the calls with which a process tree would change a file outside the project's copy. */
import { constants as flags, readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { basename, dirname, resolve } from 'node:path';
import { defined } from '../../../support/defined.ts';
import { attributeRules } from '../../tracer/disk/attribute-changes.ts';
import { type PathArgument, type StorageRule, storageRules } from '../../tracer/disk/calls.ts';
import { openFlagsOf, pathOf } from '../../tracer/disk/changes.ts';
import { ifExists } from '../../tracer/disk/inodes.ts';
import type { Rule, TraceEvent } from '../../tracer/protocol.ts';
import { calls } from '../../tracer/system-calls.ts';
import type { Screen, Tracer } from '../../tracer/tracer.ts';
import { statsOf } from '../view/changed-files.ts';
import { realPathOf, socketNameOf } from './run-sockets.ts';

const writes = flags.O_WRONLY | flags.O_RDWR | flags.O_CREAT | flags.O_TRUNC;
/** A file could be changed through its new name. */
export const linkedFile: Readonly<Record<string, PathArgument>> = { link: [0], linkat: [1, 0] };
const maxLinks = 40;

export const fileRules: readonly StorageRule[] = [
  ...storageRules.filter(({ paths }) => paths !== undefined),
  ...attributeRules,
].map(
  // Without `file`, the tracer reports a descriptor wherever its file is.
  ({ file: _, ...rule }) => ({
    ...rule,
    action: 'pass',
    ...(rule.when && rule.detail !== undefined && { when: [{ argument: rule.detail, mask: writes }] }),
  }),
);
/** It creates the file of a Unix socket. */
const bindRule: Rule = { name: 'bind', call: calls.bind, action: 'socket' };

export interface FileScreenOptions {
  /** Whether the run may change the file at this real path, or create it. */
  mayChange(path: string): boolean;
  /** `remedy` is the path that `allowWrites` must have. */
  onRefused(path: string, remedy: string): void;
}

export class FileScreen implements Screen {
  readonly rules = [...fileRules, bindRule];
  readonly #options: FileScreenOptions;
  /** A node's /dev/stdout leads to these, because this process resolves the path. */
  readonly #ownOutputs = ['/dev/stdout', '/dev/stderr'].map(realPathOf);

  constructor(options: FileScreenOptions) {
    this.#options = options;
  }

  admits(event: TraceEvent, tracer: Tracer): boolean {
    const paths = event.call === bindRule.call ? boundBy(event) : changedBy(event);
    const refused = paths.find((path) => !this.#isHarmless(path) && !this.#options.mayChange(path));
    if (refused === undefined) return true;
    // A missing path of `allowWrites` would become a directory.
    const isDirectory = event.call === calls.mkdir || event.call === calls.mkdirat;
    this.#options.onRefused(refused, isDirectory || statsOf(refused)?.isFile() ? refused : dirname(refused));
    tracer.send('return', event.thread, [-constants.errno.EROFS]);
    return false;
  }

  #isHarmless(path: string): boolean {
    return /^\/(dev\/(?!shm\/)|proc\/)/.test(path) || this.#ownOutputs.includes(path);
  }
}

/** The real paths that the call would change. None if it fails in any case. */
function changedBy(event: TraceEvent): string[] {
  const rule = defined(
    fileRules.find(({ call }) => call === event.call),
    'only calls with a rule are screened',
  );
  const { name, effect } = rule;
  const { thread, args } = event;
  // A descriptor that was opened for reading is enough to change the attributes. So is a null path for `utimensat`.
  if (rule.paths === undefined || (name === 'utimensat' && args[1] === 0)) {
    const path = ifExists(() => readlinkSync(`/proc/${thread}/fd/${args[0]}`)) ?? '';
    return path.startsWith('/') && statsOf(path) !== undefined ? [path] : [];
  }
  const openFlags = effect === 'open' ? openFlagsOf(event, rule) : 0;
  if (effect === 'open' && name !== 'creat' && (openFlags & writes) === 0) return [];
  const followsLink = effect !== 'name' && !name.startsWith('l');
  const paths = [...rule.paths, ...(name in linkedFile ? [linkedFile[name] as PathArgument] : [])]
    .map((argument) => Buffer.from(pathOf(event, argument, followsLink), 'latin1').toString())
    .filter((path) => path !== '')
    .map((path) => (followsLink ? targetOf(path) : path));
  const creates = /^(creat|rename|link|symlink|mknod)/.test(name) || (openFlags & flags.O_CREAT) !== 0;
  if (creates) return paths;
  const makesDirectory = name.startsWith('mkdir');
  return paths.filter((path) => (statsOf(path) === undefined) === makesDirectory);
}

function boundBy({ thread, args, path: protocol }: TraceEvent): string[] {
  const name = protocol.includes('UNIX') ? socketNameOf(thread, args[1], args[2]) : '';
  return name.startsWith('/') && statsOf(name) === undefined ? [name] : [];
}

/** An open creates the target of a dangling link. */
function targetOf(path: string, links = 0): string {
  if (links === maxLinks || path.startsWith('/dev/') || !statsOf(path)?.isSymbolicLink()) return path;
  const target = resolve(dirname(path), readlinkSync(path));
  return targetOf(resolve(realPathOf(dirname(target)), basename(target)), links + 1);
}
