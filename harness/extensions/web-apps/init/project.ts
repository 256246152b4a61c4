import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { FileError, LocatedYaml } from '../../../../system-under-test/define/yaml/located-yaml.ts';
import { UsageError } from '../../../support/errors.ts';
import { readTextFile } from '../../../support/text-file.ts';
import type { Notes } from './findings.ts';

const maxFiles = 10_000;
const skippedDirectories =
  /^(\.(?!config$).*|node_modules|vendor|venv|site-packages|__pycache__|dist|build|coverage|tmp|log|tests?|__tests__|fixtures|examples?)$/;

/** Reads a project's files, and collects notes for the user. Paths are relative to its directory. */
export class Project {
  readonly directory: string;
  readonly notes: Notes = { guesses: [], missing: [], warnings: [], hazards: [] };
  /** Shallow ones first. Omits dependencies, build output and tests. */
  readonly files: readonly string[];

  constructor(directory: string) {
    this.directory = directory;
    this.files = this.#list();
  }

  has(path: string): boolean {
    return existsSync(resolve(this.directory, path));
  }

  find(pattern: RegExp): string[] {
    return this.files.filter((file) => pattern.test(file));
  }

  /** @throws UsageError */
  text(path: string): string {
    return readTextFile(resolve(this.directory, path), 'file');
  }

  /** Source code without its comment lines, which keep their line breaks. Empty, with a warning, if unreadable. */
  code(path: string): string {
    const comments = /\.(py|rb|ya?ml)$/.test(path) ? /^[ \t]*#.*/gm : /^[ \t]*(?:(?:\/\/|--).*|\/\*[\s\S]*?\*\/)/gm;
    return (this.attempt(() => this.text(path)) ?? '').replace(comments, (comment) => comment.replaceAll(/./g, ''));
  }

  /** Parses YAML or JSON. @throws UsageError */
  data(path: string, text = this.text(path)): unknown {
    try {
      return LocatedYaml.parse(text, path).content;
    } catch (error) {
      throw error instanceof FileError ? new UsageError(error.message, { cause: error }) : error;
    }
  }

  /** Turns a file that cannot be read into a note. */
  attempt<Result>(read: () => Result): Result | undefined {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.notes.warnings.push(`cannot read ${error.message.replace(`file ${resolve(this.directory)}/`, '')}`);
      return undefined;
    }
  }

  guess(what: string, from: string): void {
    this.notes.guesses.push({ what, from });
  }

  #list(): string[] {
    const files: string[] = [];
    const directories = [''];
    for (const directory of directories) {
      if (files.length >= maxFiles) {
        this.notes.warnings.push(`the project is large: only ${files.length} files were searched`);
        break;
      }
      for (const entry of this.#entries(directory)) {
        const path = join(directory, entry.name);
        if (entry.isDirectory() && !skippedDirectories.test(entry.name)) directories.push(path);
        else if (entry.isFile() || (entry.isSymbolicLink() && this.#isFile(path))) files.push(path);
      }
    }
    return files;
  }

  #isFile(path: string): boolean {
    return this.has(path) && statSync(join(this.directory, path)).isFile();
  }

  #entries(directory: string) {
    try {
      const entries = readdirSync(join(this.directory, directory), { withFileTypes: true });
      return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
    } catch (error) {
      this.notes.warnings.push(`cannot list ${directory || '.'}: ${(error as NodeJS.ErrnoException).code}`);
      return [];
    }
  }
}

/** A project's files may have any shape, so these return nothing for a value of another type. */
export const mapping = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Record<string, unknown>) : {};

export const list = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

export const string = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** The first group of every match. */
export const captures = (text: string, pattern: RegExp): string[] =>
  Array.from(text.matchAll(pattern), (match) => match[1]!);

export const placeIn = (file: string, text: string, offset: number): string =>
  `${file}:${text.slice(0, offset).split('\n').length}`;

/** The text from the bracket at `start` to the one that closes it. */
export function bracketed(text: string, start: number): string {
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    if ('({['.includes(text[at]!)) depth++;
    else if (')}]'.includes(text[at]!) && --depth === 0) return text.slice(start, at + 1);
  }
  return text.slice(start);
}
