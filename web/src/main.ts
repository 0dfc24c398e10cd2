import './design/fonts.css';
import './design/tokens.css';
import './design/base.css';
import './design/shell.css';
import { mount } from 'svelte';
import App from './App.svelte';

const target = document.getElementById('app');
if (!target) throw new Error('the page has no element #app');
target.replaceChildren();
mount(App, { target });
