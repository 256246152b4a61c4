import type { Report } from '../data/report.ts';
import type { Part } from './markdown.ts';

const maxLogs = 9;
const supervisorLog = 'keeper';

export function logParts({ logs, issue }: Report): Part[] {
  const ofNodes = logs.filter(({ node }) => node !== supervisorLog);
  if (ofNodes.length === 0) return [{ prose: 'No output of the nodes was recorded.' }];
  if (issue?.record === undefined)
    return [{ prose: 'The logs are left out, because secrets may not have been removed from those of this run.' }];
  const omitted = ofNodes.slice(maxLogs).map(({ node }) => node);
  return [
    ...ofNodes
      .slice(0, maxLogs)
      .map(({ node, about, text }): Part => ({ summary: `${node}: ${about}`, code: text, language: 'text' })),
    { prose: omitted.length === 0 ? '' : `The logs of ${omitted.join(', ')} are left out.` },
  ];
}
