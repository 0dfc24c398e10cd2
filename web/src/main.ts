import './design/fonts.css';
import './design/tokens.css';
import './design/base.css';
import './design/shell.css';
import { mount } from 'svelte';
import App from './App.svelte';

/** By then a slow phone has shown the first line. */
const WORKER_AFTER_MS = 3_000;

const target = document.getElementById('app');
if (!target) throw new Error('the page has no element #app');
target.replaceChildren();
mount(App, { target });
// If the server is gone by then, the next visit registers it.
setTimeout(() => import('./lib/install').then(({ registerWorker }) => registerWorker(), () => undefined), WORKER_AFTER_MS);
