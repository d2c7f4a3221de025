import { mount } from 'svelte';
import { initWindowLanguage } from './language/language-preference.ts';
import './styles/base.css';

const target = document.getElementById('app');
if (target === null) throw new Error('The page has no element with the id "app".');

await initWindowLanguage(window);
const [{ default: Root }, { chooseConnect }] = await Promise.all([import('./App.svelte'), import('./api/connect.ts')]);
mount(Root, { target, props: { connect: chooseConnect(window) } });
