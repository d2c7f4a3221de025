<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatDuration } from '../../format/time.ts';
  import type { VideoPreview } from '../../state/video-frames.ts';

  const { video }: { video: VideoPreview } = $props();
</script>

<div class="video">
  {#if video.width > 0}<p>
      {formatDuration(video.seconds * 1_000)} · {t('jobs.videoSize', {
        width: formatNumber(video.width),
        height: formatNumber(video.height),
      })}
    </p>{/if}
  {#if video.frames.length > 0}<ol>
      {#each video.frames as { seconds, image } (seconds)}
        <li>
          <canvas
            width={image.width}
            height={image.height}
            {@attach (canvas) => canvas.getContext('2d')?.drawImage(image, 0, 0)}
          ></canvas>
          {formatDuration(seconds * 1_000)}
        </li>
      {/each}
    </ol>{/if}
  {#if video.lack !== ''}<p>{video.lack}</p>{/if}
</div>

<style>
  .video {
    display: grid;
    gap: 12px;
    width: 100%;
    padding: 12px 14px;
    color: var(--text-soft);
  }
  ol {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(190px, 40%), 1fr));
    gap: 12px;
  }
  li {
    display: grid;
    justify-items: center;
    align-content: end;
    gap: 4px;
    font-size: 12.5px;
    font-variant-numeric: tabular-nums;
  }
  canvas {
    max-width: 100%;
    max-height: 220px;
    border-radius: 4px;
  }
</style>
