/**
 * The links above a page. They are plain markup, apart from the page's data and script, so that a merge and the server
 * can replace them in a stored page of any kind.
 */
import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { writeFileAtomic } from '../store/atomic-file.ts';
import { files } from '../store/names.ts';
import { type Content, h, renderToString } from './preact.js';

/** A browser does not resolve the link `store/latest`, which is one level above the directory of the run. */
const adjustForLatest = `{
  const link = document.currentScript.previousElementSibling;
  const [group, name] = location.pathname.split('/').slice(-3).map(decodeURIComponent);
  if (/^\\.?latest$/.test(name) && group !== link.dataset.group)
    link.setAttribute('href', link.getAttribute('href').replace('../', ''));
}`;

/** For a page that is stored in the run's directory. */
export function withCampaignLink(page: string, directory: string, campaign: string | undefined): string {
  if (campaign === undefined) return page;
  const href = `../../campaigns/${encodeURIComponent(campaign)}/${files.report}`;
  return withNavigation(page, [
    h('a', { href, 'data-group': basename(dirname(directory)) }, nameOf(campaign)),
    h('script', { dangerouslySetInnerHTML: { __html: adjustForLatest } }),
  ]);
}

export const withServerLinks = (page: string, campaign: string | undefined): string =>
  withNavigation(page, [
    h('a', { href: '/#/runs' }, 'All runs'),
    campaign && h('a', { href: `/#/?${new URLSearchParams({ campaign })}` }, nameOf(campaign)),
  ]);

/** Updates the stored report, if there is one. Never throws, because the link is only a convenience. */
export async function linkToCampaign(directory: string, campaign: string): Promise<void> {
  const path = join(directory, files.report);
  const page = await readFile(path, 'utf8').catch(() => '');
  const linked = withCampaignLink(page, directory, campaign);
  if (linked !== page) await writeFileAtomic(path, linked).catch(() => undefined);
}

const style = 'display: flex; flex-wrap: wrap; gap: 4px 20px; max-width: 1240px; margin: 0 auto; padding: 12px 20px 0';

function withNavigation(page: string, links: Content): string {
  const navigation = renderToString(h('nav', { id: 'store', 'aria-label': 'Store', style }, links));
  return page.replace(/<\/head><body>(<nav id="store".*?<\/nav>)?/s, () => `</head><body>${navigation}`);
}

/** The id of a campaign begins with its start time. */
const nameOf = (campaign: string): string =>
  `Campaign of ${campaign.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d).*/, '$1-$2-$3 $4:$5 UTC')}`;
