/** Without namespaces: refuses the calls with which a process tree would change a file outside the project's copy. */
import { constants as flags, readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { basename, dirname, resolve } from 'node:path';
import { defined } from '../../../support/defined.ts';
import { attributeRules } from '../../../tracer/disk/attribute-changes.ts';
import { type PathArgument, type StorageRule, storageRules } from '../../../tracer/disk/calls.ts';
import { openFlagsOf, pathOf } from '../../../tracer/disk/changes.ts';
import type { TraceEvent } from '../../../tracer/protocol.ts';
import type { Screen, Tracer } from '../../../tracer/tracer.ts';
import { statsOf } from '../view/changed-files.ts';
import { realPathOf } from './run-sockets.ts';

const writes = flags.O_WRONLY | flags.O_RDWR | flags.O_CREAT | flags.O_TRUNC;
/** A file could be changed through its new name. */
const linkedFile: Readonly<Record<string, PathArgument>> = { link: [0], linkat: [1, 0] };
const maxLinks = 40;

const rules: readonly StorageRule[] = [...storageRules, ...attributeRules]
  .filter(({ paths }) => paths !== undefined)
  .map((rule) => ({
    ...rule,
    action: 'pass',
    ...(rule.when && rule.detail !== undefined && { when: [{ argument: rule.detail, mask: writes }] }),
  }));

export interface FileScreenOptions {
  /** Whether the run may change the file at this real path, or create it. */
  mayChange(path: string): boolean;
  onRefused(path: string): void;
}

export class FileScreen implements Screen {
  readonly rules = rules;
  readonly #options: FileScreenOptions;
  /** A node's /dev/stdout leads to these, because this process resolves the path. */
  readonly #ownOutputs = ['/dev/stdout', '/dev/stderr'].map(realPathOf);

  constructor(options: FileScreenOptions) {
    this.#options = options;
  }

  admits(event: TraceEvent, tracer: Tracer): boolean {
    const refused = changedBy(event).find((path) => !this.#isHarmless(path) && !this.#options.mayChange(path));
    if (refused === undefined) return true;
    this.#options.onRefused(refused);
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
    rules.find(({ call }) => call === event.call),
    'only calls with a rule are screened',
  );
  const { name, effect } = rule;
  const openFlags = effect === 'open' ? openFlagsOf(event, rule) : 0;
  if (effect === 'open' && name !== 'creat' && (openFlags & writes) === 0) return [];
  const followsLink = effect !== 'name' && !name.startsWith('l');
  const paths = [...(rule.paths ?? []), ...(name in linkedFile ? [linkedFile[name] as PathArgument] : [])]
    .map((argument) => Buffer.from(pathOf(event, argument, followsLink), 'latin1').toString())
    .filter((path) => path !== '')
    .map((path) => (followsLink ? targetOf(path) : path));
  const creates = /^(creat|rename|link|symlink|mknod)/.test(name) || (openFlags & flags.O_CREAT) !== 0;
  if (creates) return paths;
  const makesDirectory = name.startsWith('mkdir');
  return paths.filter((path) => (statsOf(path) === undefined) === makesDirectory);
}

/** An open creates the target of a dangling link. */
function targetOf(path: string, links = 0): string {
  if (links === maxLinks || path.startsWith('/dev/') || !statsOf(path)?.isSymbolicLink()) return path;
  const target = resolve(dirname(path), readlinkSync(path));
  return targetOf(resolve(realPathOf(dirname(target)), basename(target)), links + 1);
}
