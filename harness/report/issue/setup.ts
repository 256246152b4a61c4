/** What was tested, and how it was started. */
import type { RunRecord } from '../../store/run-record.ts';
import type { NodeStart } from '../../store/violation-record.ts';
import { virtualEnvironment } from '../../store/virtual-time.ts';
import { counted, shellCommand } from '../../support/format.ts';
import type { IssueFacts } from '../data/issue-facts.ts';
import type { Part } from './markdown.ts';
import { comment, exchangeText } from './requests.ts';

const maxFiles = 15;

export function programParts(run: RunRecord, { record, versionLines }: IssueFacts): Part[] {
  const { faultline, commit, tested = [], environment, nodes } = run;
  const images = new Set(record?.starts.flatMap(({ image }) => (image === undefined ? [] : [`image ${image}`])));
  const versions = [...(record?.versions ?? []), ...images];
  const isKnown = versions.length + versionLines.length > 0;
  const binaries = record?.binaries ?? [];
  const others = tested.filter(({ name }) => !binaries.some((binary) => binary.name === name));
  const host = record === undefined ? '' : `, on ${record.platform}`;
  const list = [
    ...versions,
    ...(record?.isBuiltIn ? [`${run.system} is part of faultline, and has its version`] : []),
    ...(isKnown || record?.isBuiltIn ? [] : ['version: unknown; please add it']),
    ...binaries.map(({ name, sha256 }) => `${name}: SHA-256 begins with ${sha256}`),
    // A script's digest covers the sources around it, so several scripts may share one.
    ...Array.from(
      Map.groupBy(others, ({ digest }) => digest),
      ([digest, alike]) => `${alike.map(({ name }) => name).join(', ')}: digest ${digest}`,
    ),
    ...(tested.length + binaries.length > 0 || record?.isBuiltIn ? [] : ['digest: unknown']),
    ...(commit === undefined ? [] : [`commit of the project that ran the test: ${commit}`]),
    `faultline ${faultline.version}${faultline.commit === undefined ? '' : ` (${faultline.commit})`}${host}`,
    `${counted(nodes.length, 'node')} in the environment ${environment}, and ${counted(run.concurrency, 'client')}`,
  ];
  return [
    { list },
    { prose: versionLines.length === 0 ? '' : 'These lines of the logs mention a version:' },
    { code: versionLines.join('\n'), language: 'text' },
  ];
}

export function startParts({ environment }: RunRecord, { record }: IssueFacts): Part[] {
  if (record === undefined) return [{ prose: 'The start commands and the configuration were not recorded.' }];
  const { starts, startNotes, setUp } = record;
  const files = starts.flatMap(({ node, occasion, files }) =>
    Object.entries(files).map(([path, text]) => ({ summary: `${label(node, occasion)}: ${path}`, text })),
  );
  const notes = [
    ...(starts.length === 0 ? [whyNoStarts(environment)] : []),
    ...(starts.some(({ mounts = [] }) => mounts.length > 0) ? ['The contents of mounts were not recorded.'] : []),
    ...(files.length > maxFiles ? [`violation.json has ${counted(files.length - maxFiles, 'more file')}.`] : []),
    ...startNotes,
  ];
  return [
    { code: starts.map(startText).join('\n'), language: 'sh' },
    ...files
      .slice(0, maxFiles)
      .map(({ summary, text }): Part => ({ summary, code: text.trimEnd() || '(empty)', language: 'text' })),
    { prose: notes.join(' ') },
    { prose: setUp.length === 0 ? '' : 'The setup, before the load:' },
    { code: setUp.map(exchangeText).join('\n'), language: 'sh' },
  ];
}

/** The system file, and what a replay on another machine needs besides it. */
export function definitionParts(
  { system, tested = [], faultline, environment }: RunRecord,
  { record }: IssueFacts,
): Part[] {
  if (record === undefined || record.isBuiltIn) return [];
  const [name, text = ''] = Object.entries(record.definitions ?? {})[0] ?? [];
  const variables = new Set(text.match(/(?<=\b(?:env|secrets)\.)[A-Z_]\w*/g));
  const needs = [
    `faultline ${faultline.version} or later, with the environment ${environment}`,
    name === undefined && `the definition of ${system}, unless faultline has it`,
    tested.length > 0 && `the programs: ${tested.map((one) => one.name).join(', ')}`,
    name !== undefined &&
      `the scripts, modules and certificates that ${name} uses, beside it; an archive has it in system/`,
    variables.size > 0 && `the environment variables ${[...variables].join(', ')}`,
    text.includes('***') && `the secrets that *** replaces in ${name}`,
  ];
  return [
    { prose: 'On another machine, this needs:' },
    { list: needs.filter((need) => need !== false) },
    { summary: name ?? '', code: text.trimEnd(), language: 'text' },
  ];
}

const label = (node: string, occasion: string | undefined): string => (occasion ? `${node}, ${occasion}` : node);

function startText({ node, occasion, words, environment, image, mounts = [] }: NodeStart): string {
  const variables = Object.entries(environment).map(([name, value]) => shellCommand([`${name}=${value}`]));
  return [
    comment(label(node, occasion) + (image === undefined ? '' : `, in a container of ${image}`)),
    ...mounts.map((mount) => comment(`mount: ${mount}`)),
    variables.length === 0 ? shellCommand(words) : ['env', ...variables, shellCommand(words)].join(' \\\n  '),
  ].join('\n');
}

function whyNoStarts(environment: string): string {
  if (environment === virtualEnvironment) return 'The nodes ran inside the simulator, without start commands.';
  return `The start commands and the configuration are unknown in the environment ${environment}; please add them.`;
}
