import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseCampaign } from '../../../harness/campaign/planning/campaign-file.ts';
import { systemNamed } from '../../../harness/config/systems.ts';
import { notesProject, writeProject } from '../../support/project.ts';

const written = ['1.10', '2.0', '007', '12345678901234567890', '50'];

test('the values that are worth trying keep their text', () => {
  const values = [...written, '1234e56', '0x10'];
  const files = notesProject();
  const options = `options: { format: { summary: a format, default: '1.9', worthTrying: [${values}] } }`;
  const project = writeProject({ ...files, 'notes.yaml': `${files['notes.yaml']}\n${options}` });
  expect(systemNamed(join(project, 'notes.yaml')).options?.format?.worthTrying).toEqual(values);
});

test.each(written)('the option %s of a campaign keeps its text, and counts stay numbers', (format) => {
  const campaign = parseCampaign(`{ nodes: 03, options: { format: ${format} } }`, 'campaign.yaml');
  expect(campaign).toEqual([{ nodes: 3, options: { format } }]);
});
