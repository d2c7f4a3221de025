<script lang="ts">
  import Waypoints from '@lucide/svelte/icons/waypoints';
  import { untrack } from 'svelte';
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import { failureOf } from '../../../shared/contract/client.ts';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import MessageForm from '../parts/MessageForm.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import LookupPath from './LookupPath.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  type Place = Awaited<ReturnType<SkeinClient['table']['place']>>;
  type Records = Awaited<ReturnType<SkeinClient['table']['get']>>['records'];

  const app = useApp();
  const item = $derived(app.router.route.item);
  let own = $state.raw<Awaited<ReturnType<SkeinClient['table']['own']>> | null>(null);
  let found = $state.raw<{ name: string; place: Place; records: Records } | null>(null);
  let holders = $state.raw<Awaited<ReturnType<SkeinClient['table']['find']>>['machines'] | null>(null);
  let lookup = $state.raw<Awaited<ReturnType<SkeinClient['table']['lookup']>> | null>(null);
  let typed = $state('');
  const operation = new Operation();

  const names = $derived(own?.records.map(({ name }) => name) ?? []);
  const bitsMax = $derived(Math.max(0, ...(found?.place.machines ?? []).map(({ commonBits }) => commonBits)));

  $effect(() => {
    const open = app.connection.state === 'open';
    const name = item;
    untrack(() => {
      if (open) void operation.run(() => look(name));
    });
  });

  async function look(name: string | null): Promise<void> {
    const { table } = app.client;
    own = await table.own();
    holders = null;
    lookup = null;
    if (name === null) return void (found = null);
    if (/^[0-9a-f]{64}$/.test(name)) {
      found = null;
      holders = (await table.find({ hash: name })).machines;
      return follow(name);
    }
    const { records } = await table.get({ name });
    const owner = records[0]?.owner.id;
    const of = owner === undefined ? {} : { of: owner };
    found = { name, records, place: await table.place({ name, ...of }) };
    return follow(name, of);
  }

  async function follow(key: string, of: { readonly of?: string } = {}): Promise<void> {
    lookup = await app.client.table.lookup({ key, ...of });
  }

  function search(event: SubmitEvent): void {
    event.preventDefault();
    if (typed.trim() === item) void operation.run(() => look(item));
    else app.router.go('table', typed.trim());
  }

  async function put(name: string, value: string): Promise<void> {
    await app.client.table.put({ name, value }).catch((error: unknown) => {
      if (failureOf(error).code !== 'peer-unreachable') throw error;
      app.notices.good(t('dht.storedHereOnly'));
    });
    if (name === item) await look(name);
    else app.router.go('table', name);
  }

  const remove = (name: string): Promise<boolean> =>
    operation.run(async () => {
      await app.client.table.remove({ name });
      await look(item);
    });
</script>

<div class="page">
  <PageHead title={t('common.hashTable')} about={t('dht.about')} {names}>
    <MessageForm
      title={t('dht.newRecord')}
      action={t('common.save')}
      to={{ label: t('common.name'), example: 'menu', known: names, initial: holders === null ? item : null }}
      disabled={app.isObserver}
      send={put}
    />
  </PageHead>
  <form class="search" onsubmit={search}>
    <input
      class="field"
      type="search"
      bind:value={typed}
      aria-label={t('dht.searchPlaceholder')}
      placeholder={t('dht.searchPlaceholder')}
      maxlength="100"
      required
    />
    <button type="submit" class="button" disabled={operation.busy}>{t('dht.lookUp')}</button>
  </form>
  {#if operation.failure}<FailureCard title={t('common.actionFailed')} failure={operation.failure} />{/if}

  {#if holders !== null}
    <section class="card" aria-labelledby="holders-title">
      <div class="card-head"><h2 id="holders-title">{t('dht.providers')}</h2></div>
      <div class="card-body grid gap-4">
        <ul>
          {#each holders as machine (machine.id)}<li>
              <span class="name">{machine.name}</span><span class="hint"
                >{t('dht.latency', { roundTripMs: Math.round(machine.roundTripMs) })}</span
              >
            </li>{:else}<li class="hint">{t('dht.noProviders')}</li>{/each}
        </ul>
        {#if lookup !== null}<LookupPath {lookup} />{/if}
      </div>
    </section>
  {/if}
  {#if found !== null}
    <section class="card" aria-labelledby="found-title">
      <div class="card-head"><h2 id="found-title">{found.name}</h2></div>
      <div class="card-body grid gap-4">
        {#each found.records as record (record.owner.id)}
          <div>
            <pre class="verbatim">{record.value === '' ? t('common.empty') : record.value}</pre>
            <p class="hint">{record.owner.name}, {formatAgo(record.at, app.clock.wallTime)}</p>
          </div>
        {:else}<p class="hint">{t('dht.noRecord')}</p>{/each}
        <div>
          <h3>{t('dht.whereItLies')}</h3>
          <p class="hint">{t('dht.closestFirst', { hash: found.place.keyHash.slice(0, 16) })}</p>
          <ol>
            {#each found.place.machines as machine (machine.id)}
              <li>
                <span class="name">{machine.name}</span>
                <span class="bar" aria-hidden="true"
                  ><span style:width="{(100 * (machine.commonBits + 1)) / (bitsMax + 1)}%"></span></span
                >
                <span class="hint">{t('dht.commonBits', { bits: machine.commonBits })}</span>
              </li>
            {/each}
          </ol>
        </div>
        {#if lookup !== null}<LookupPath {lookup} />{/if}
      </div>
    </section>
  {/if}

  {#if own !== null && own.records.length > 0}
    <section class="card" aria-labelledby="own-title">
      <div class="card-head"><h2 id="own-title">{t('dht.localRecords')}</h2></div>
      <div class="table-scroll">
        <table class="table">
          <tbody>
            {#each own.records as record (record.name)}
              <tr
                ><th scope="row"
                  ><button type="button" class="row-link" onclick={() => app.router.go('table', record.name)}
                    >{record.name}</button
                  ></th
                ><td class="verbatim">{record.value}</td><td class="nowrap"
                  >{formatAgo(record.at, app.clock.wallTime)}</td
                ><td class="number"
                  >{#if !app.isObserver}<button
                      type="button"
                      class="button button-quiet button-small"
                      aria-label={t('common.removeNamed', { name: record.name })}
                      disabled={operation.busy}
                      onclick={() => void remove(record.name)}>{t('common.remove')}</button
                    >{/if}</td
                ></tr
              >
            {/each}
          </tbody>
        </table>
      </div>
    </section>
  {:else if found === null && holders === null}<section class="card">
      <EmptyState icon={Waypoints} title={t('dht.noLocalRecords')} command="skein dht put menu soup"
        >{t('dht.emptyHint')}</EmptyState
      >
    </section>{/if}
</div>

<style>
  .search {
    display: flex;
    gap: 8px;
    max-width: 560px;
  }
  .search .field {
    flex: 1;
    min-width: 0;
  }
  h3 {
    font-size: 13px;
    font-weight: 600;
  }
  ol,
  ul {
    display: grid;
    gap: 6px;
  }
  ol {
    margin-block-start: 8px;
  }
  li {
    display: grid;
    grid-template-columns: minmax(80px, 160px) minmax(60px, 260px) auto;
    align-items: center;
    gap: 10px;
  }
  .name {
    overflow-wrap: anywhere;
  }
  .bar {
    height: 6px;
    border-radius: 3px;
    background: var(--line);
  }
  .bar > span {
    display: block;
    height: 100%;
    border-radius: 3px;
    background: var(--accent-fill);
  }
</style>
