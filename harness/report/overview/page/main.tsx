import { render } from 'preact';
import { readEmbeddedData } from '../../page/embedded.ts';
import type { CampaignData } from '../updates.ts';
import { App, ServedApp } from './app.tsx';
import { Store, stateOfCampaign } from './state.ts';
import '../../page/base.css';
import './style.css';

const page = document.getElementById('page')!;

/** A campaign's page has its data embedded; a served page polls for it. */
async function start(): Promise<void> {
  if (document.getElementById('data') === null) {
    render(
      <Store.Provider value={{ base: '/store/', served: true }}>
        <ServedApp />
      </Store.Provider>,
      page,
    );
    return;
  }
  const campaign = JSON.parse(new TextDecoder().decode(await readEmbeddedData())) as CampaignData;
  render(
    <Store.Provider value={{ base: '../../', served: false }}>
      <App state={stateOfCampaign(campaign)} />
    </Store.Provider>,
    page,
  );
}

start().catch((error: unknown) => {
  page.textContent = `This page cannot be shown (${String(error)}).`;
  throw error;
});
