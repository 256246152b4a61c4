/**
 * Which files a test uses. Imports are not enough: tests also start programs, and read examples and pages, by their
 * paths. So any path in a file's text counts. That errs on the side of running a test.
 */
import { dirname, join } from 'node:path/posix';

/** Tests and what they read, as opposed to the product's sources. */
const isTestInput = (path: string): boolean => /^(test\/.|examples(\/|$)|docs(\/|$))/.test(path);

const canReference = (path: string): boolean => /\.([cm]?[jt]sx?|ya?ml|sh|py|rb)$/.test(path);
const relativePaths = /(?<=['"`])\.\.?\/[\w./-]+/g;
/** Also matches the fixed start of a pattern, such as `docs/` in `docs/*.md`, and a quoted word, such as a directory. */
const anyPaths = /[\w.-]*[./][\w./-]*|(?<=['"`])[\w-]+(?=['"`])/g;

export class References {
  readonly #read: (file: string) => string;
  readonly #files: ReadonlySet<string>;
  readonly #directories = new Map<string, string[]>();
  readonly #named = new Map<string, readonly string[]>();

  constructor(files: readonly string[], read: (file: string) => string) {
    this.#read = read;
    this.#files = new Set(files);
    for (const file of files)
      for (let directory = dirname(file); isTestInput(directory); directory = dirname(directory)) {
        const contents = this.#directories.get(directory) ?? [];
        contents.push(file);
        this.#directories.set(directory, contents);
      }
  }

  /** The test itself and all that it reaches. Without `throughSources`, the imports of a source are not followed. */
  usedBy(test: string, { throughSources }: { readonly throughSources: boolean }): Set<string> {
    const used = new Set([test]);
    // The loop also visits the files that it adds.
    for (const file of used)
      if (throughSources || isTestInput(file)) for (const named of this.#namedIn(file)) used.add(named);
    return used;
  }

  #namedIn(file: string): readonly string[] {
    const named = this.#named.get(file) ?? (canReference(file) ? this.#scan(file) : []);
    this.#named.set(file, named);
    return named;
  }

  #scan(file: string): string[] {
    const words = new Set(this.#read(file).match(isTestInput(file) ? anyPaths : relativePaths));
    return [...words]
      .flatMap((word) => (isTestInput(file) ? [join(dirname(file), word), word] : [join(dirname(file), word)]))
      .map((path) => path.replace(/[./]+$/, ''))
      .flatMap((path) => {
        if (this.#files.has(path)) return [path];
        // A directory above the file is only the start of a longer path.
        return file.startsWith(`${path}/`) ? [] : (this.#directories.get(path) ?? []);
      });
  }
}
