import { mount } from 'svelte';
import { createFakeClient } from '../../renderer/fake/fake-transport.ts';
import { initWindowLanguage } from '../../../src-renderer/language/language-preference.ts';
import { t } from '../../../shared/language/i18n.ts';
import '../../../src-renderer/styles/base.css';
import { fail, ok } from '../../../shared/domain/failure.ts';
import { demoHandlers } from '../../renderer/fake/demo-handlers.ts';
import { roomHandlers } from '../../renderer/fake/demo-room.ts';
import type { RecoveryVariant, ActivityVariant, DemoVariant } from '../../renderer/fake/demo-swarm.ts';
import { inWindowWording } from './in-window-wording.ts';

/** Mounts the real UI on demo data. `?variant=` selects the data, and `down` simulates a node that is not running. */
const variant = new URLSearchParams(window.location.search).get('variant') ?? 'full';
const target = document.getElementById('app');
if (target === null) throw new Error('The page has no element with the id "app".');

const never = new Promise<string>(() => undefined);
const connect = async () =>
  variant === 'down'
    ? fail('not-running', t('app.nodeNotAnswering'), t('app.nodeStatusHint'))
    : ok({
        client: createFakeClient(
          inWindowWording(
            variant.startsWith('room-')
              ? roomHandlers(Number(variant.slice('room-'.length)))
              : demoHandlers(variant as DemoVariant | RecoveryVariant | ActivityVariant),
          ),
        ),
        ended: never,
        close: () => undefined,
      });

await initWindowLanguage(window);
const { default: Root } = await import('../../../src-renderer/App.svelte');
mount(Root, { target, props: { connect } });
