import { inflateRawSync } from 'node:zlib';
import type { RunRecord } from '../store/run-record.ts';
import { pack, unpack } from './data/container.ts';
import { unpackInspection } from './data/inspection.ts';
import { type Report, unpackOperations, unpackReport } from './data/report.ts';
import { dataElement, html } from './html.ts';
import { withCampaignLink } from './navigation.ts';
import { withRunPath } from './overview/overview.ts';
import { plainPage, plainPageId, plainPageSchema } from './plain-page.ts';
import { renderToString } from './preact.js';
import { shippedBundle } from './shipped-bundle.ts';
import { similarFailures } from './similar-failures.ts';

const maxDataBytes = 256 * 2 ** 20;

export interface Relocation {
  /** The run's new directory. Its parent must exist. */
  readonly directory: string;
  readonly run: RunRecord;
  readonly replay: readonly string[] | undefined;
  readonly problems: readonly string[];
}

/**
 * Renders the report of a run from another machine for its place in this store, without needing the history. Only the
 * data of `page` is used, so none of its markup or script survives. @throws if `page` is not a report
 */
export async function relocatedReport(page: string, { directory, run, replay, problems }: Relocation): Promise<string> {
  if (page.includes(tagOf(plainPageId)))
    return plainPage(plainPageSchema.parse(JSON.parse(Buffer.from(dataIn(page, plainPageId)).toString())));
  const { replay: _, ...report } = unpackReport(dataIn(page, 'data'));
  const kind = report.verdict?.diagnosis?.kind;
  const relocated = {
    ...report,
    run,
    ...(replay && { replay }),
    operations: unpackOperations(dataIn(page, 'later')),
    inspection: unpackInspection(dataIn(page, 'inspection')),
    problems: [...report.problems, ...problems],
    similar: kind === undefined ? [] : await similarFailures(directory, kind),
  };
  return withCampaignLink(html(relocated, await shippedBundle('report')), directory, run.campaign);
}

/**
 * Makes the commands of a stored report name the run `id` by `path`, since its store may have been moved. Any other page
 * is returned unchanged.
 */
export function withCommandsFor(page: string, id: string, path: string): string {
  try {
    const data = dataIn(page, 'data');
    const { meta, columns } = unpack<Pick<Report, 'run' | 'replay'>>(data);
    // The page's own script must read the result, and it may be from another release.
    if (Buffer.compare(pack({ meta, columns }), data) !== 0) return page;
    const { run, replay } = meta;
    const moved = {
      ...meta,
      ...(run && { run: { ...run, command: withRunPath(run.command, id, path) } }),
      ...(replay && { replay: withRunPath(replay, id, path) }),
    };
    const element = renderToString(dataElement('data', pack({ meta: moved, columns })));
    return page.replace(new RegExp(`${tagOf('data')}[^<]*</script>`), () => element);
  } catch {
    return page;
  }
}

const tagOf = (id: string): string => `<script type="application/octet-stream" id="${id}">`;

function dataIn(page: string, id: string): Uint8Array {
  const tag = tagOf(id);
  const at = page.indexOf(tag);
  if (at === -1) throw new Error(`expected an element with the id '${id}'`);
  const base64 = page.slice(at + tag.length, page.indexOf('<', at + tag.length));
  // A copy, because the columns of the container must be aligned.
  return new Uint8Array(inflateRawSync(Buffer.from(base64, 'base64'), { maxOutputLength: maxDataBytes }));
}
