/** A kept finding names files relative to its project, so that it tests the checkout that it is in. */

import { isAbsolute, relative, resolve, sep } from 'node:path';
import { stdioSystemsOf } from '../../config/stdio-systems.ts';
import { isSystemPath } from '../../config/systems.ts';
import { plan } from '../../run/plan.ts';
import type { Recipe } from '../../run/recipe.ts';
import { Redactor } from '../../run/recording/redactor.ts';
import { UsageError } from '../../support/errors.ts';
import { isModulePath } from '../../support/module-file.ts';

/** Stands for the project's directory, inside an option or a command in a system's name. */
const placeholder = '{{project}}';

const namesFile = (name: string): boolean =>
  stdioSystemsOf(name) === undefined && (isModulePath(name) || isSystemPath(name));

const hasAbsolutePath = (text: string): boolean => /(?:^|[\s=:,"']|\.\.)\/(?!\/)[^\s/]+\//.test(text);

const mapValues = (record: Readonly<Record<string, string>>, map: (value: string) => string): Record<string, string> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value)]));

/** Resolves the paths of a kept schedule or recipe. Those of the result are relative to the working directory. */
export function inProject<Subject extends Recipe>(subject: Subject, project: string): Subject {
  const { request } = subject;
  const expand = (text: string): string => text.replaceAll(placeholder, () => project);
  const locate = (name: string): string =>
    namesFile(name) ? asPath(relative('', resolve(project, name))) : expand(name);
  const { system, workload, options } = request;
  const located = { system: locate(system), workload: locate(workload), options: mapValues(options, expand) };
  return { ...subject, request: { ...request, ...located } };
}

/** A file without an extension must not turn into the name of a system. */
const asPath = (path: string): string => (namesFile(path) ? path : `./${path}`);

interface Portable<Subject> {
  readonly subject: Subject;
  /** The options that were left out. */
  readonly requiredOptions: string[];
}

/** Removes secrets and absolute paths. The project is the working directory. @throws UsageError */
export function portable<Subject extends Recipe>(subject: Subject): Portable<Subject> {
  const { request } = subject;
  const redactor = new Redactor(plan(request).system);
  const abbreviate = (text: string): string => text.replaceAll(`${process.cwd()}${sep}`, `${placeholder}/`);
  function relativeName(name: string): string {
    const result = namesFile(name) ? asPath(relative('', name)) : abbreviate(name);
    if (namesFile(name) ? isAbsolute(name) && result.startsWith('..') : hasAbsolutePath(result))
      throw new UsageError(
        `the run tested ${name}, which is outside this directory: keep it from the root of that project, or name your copy, as in faultline keep RUN --system FILE`,
      );
    return result;
  }
  const options = Object.entries(mapValues(request.options, abbreviate));
  const { kept = [], omitted = [] } = Object.groupBy(options, ([name, value]) =>
    hasAbsolutePath(value) || redactor.setting(name, value) !== value ? 'omitted' : 'kept',
  );
  const names = { system: relativeName(request.system), workload: relativeName(request.workload) };
  return {
    subject: { ...subject, request: { ...request, ...names, options: Object.fromEntries(kept) } },
    requiredOptions: omitted.map(([name]) => name),
  };
}
