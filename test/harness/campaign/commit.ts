import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { execa } from 'execa';
import { readCampaigns } from '../../../harness/campaign/record/record.ts';
import { writeProject } from '../../support/project.ts';

/** Runs a campaign of one run in `project`. Resolves to the commits on its page and in the record of its run. */
export async function commitsOfCampaign(launcher: string, project: string): Promise<string[]> {
  const campaign = 'systems: raft-kv\nworkloads: [set]\nnemeses: [none]\nenvironment: simulated\ntime-limit: 2s\n';
  writeProject({ 'commits.yaml': campaign }, project);
  const store = join(project, 'store-commits');
  await execa(process.execPath, [launcher, 'campaign', 'commits.yaml', '--store', store], { cwd: project });
  const { id, runs } = (await readCampaigns(store))[0]!;
  const [, packed] = /id="data">([^<]+)/.exec(readFileSync(join(store, 'campaigns', id, 'report.html'), 'utf8'))!;
  const page = inflateRawSync(Buffer.from(packed!, 'base64')).toString();
  const record = JSON.parse(readFileSync(join(store, runs[0]!.id, 'run.json'), 'utf8'));
  return [...page.matchAll(/"commit": ?"(\w+)"/g)].map(([, commit]) => commit!).concat(record.commit ?? []);
}
