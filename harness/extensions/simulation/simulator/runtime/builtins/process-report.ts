import host from 'node:process';
import { outsideSimulation } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { refusing } from './copies.ts';

interface Report {
  readonly header: { readonly glibcVersionRuntime?: string | undefined };
  readonly sharedObjects: readonly string[];
}

let libraryReport: Report | undefined;

/** Native packages ask the report which C library the host has. It contains nothing else. */
function readLibraryReport(): Report {
  const excludeNetwork = Reflect.get(host.report, 'excludeNetwork');
  const { header, sharedObjects } = Object.assign(host.report, { excludeNetwork: true }).getReport() as Report;
  Object.assign(host.report, { excludeNetwork });
  return {
    header: { glibcVersionRuntime: header.glibcVersionRuntime },
    sharedObjects: sharedObjects.filter((file) => /libc\.|ld-musl/.test(file)),
  };
}

export function hostLibraries(): Report {
  libraryReport ??= outsideSimulation(readLibraryReport);
  return libraryReport;
}

export const createReport = (node: SimulatedProcess): object => ({
  ...host.report,
  getReport: () => structuredClone(hostLibraries()),
  writeReport: refusing(node, 'writes a diagnostic report (process.report.writeReport)', 'skip that call in tests'),
});
