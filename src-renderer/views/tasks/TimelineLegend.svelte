<script lang="ts">
  import { drawBarShape, type TimelineColours } from './timeline-drawing.ts';
  import { barKinds, type BarKind, type TimelineBar } from './timeline-rows.ts';
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    colours: TimelineColours;
    /** The attempts that are drawn. */
    bars: readonly TimelineBar[];
    explainsThin: boolean;
  }
  const { colours, bars, explainsThin }: Props = $props();
  const kinds = $derived(barKinds.filter((kind) => bars.some((bar) => bar.kind === kind)).toReversed());
  const hasThin = $derived(explainsThin && bars.some(({ from, ran }) => ran === null || ran > from));
  const words: Readonly<Record<BarKind, string>> = {
    good: t('jobs.succeededInline'),
    busy: t('jobs.atWork'),
    bad: t('jobs.failed'),
    moved: t('jobs.wentOnElsewhere'),
    stopped: t('jobs.cancelled'),
  };
  const box = { x: 0, y: 0, width: 20, height: 11 };

  const drawn = (kind: BarKind) => (canvas: HTMLCanvasElement) => {
    const context = canvas.getContext('2d');
    const scale = window.devicePixelRatio;
    canvas.width = box.width * scale;
    canvas.height = box.height * scale;
    context?.scale(scale, scale);
    if (context) drawBarShape(context, kind, box, colours);
  };
</script>

<ul>
  {#each kinds as kind (kind)}<li>
      <canvas aria-hidden="true" {@attach drawn(kind)}></canvas>{words[kind]}
    </li>{/each}
  {#if hasThin}<li><span class="before" aria-hidden="true"></span>{t('jobs.legendStarting')}</li>{/if}
</ul>

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 14px;
    font-size: 12.5px;
    color: var(--text-soft);
  }
  li {
    display: flex;
    align-items: center;
    gap: 6px;
  }
  canvas,
  .before {
    width: 20px;
    height: 11px;
  }
  .before {
    background:
      linear-gradient(var(--good-fill) 0 0) right / 10px 100% no-repeat,
      linear-gradient(var(--good-fill) 0 0) left / 10px 4px no-repeat;
  }
</style>
