<script lang="ts">
  import { useApp } from '../../state/app.svelte.ts';
  import { EndedJobDetector } from '../../state/ended-job-detector.ts';
  import { formatRoute } from '../../state/router.svelte.ts';

  /** Renders nothing; shows a system notification when a job ends. */
  const app = useApp();
  const ended = new EndedJobDetector();

  $effect(() => {
    const self = app.overview.view?.self.id;
    const jobs = app.jobs.view?.jobs;
    if (self === undefined || jobs === undefined) return;
    const news = ended.look(jobs, self);
    if (news === null) return;
    const item = news.job === null ? null : String(news.job);
    app.news.tell('jobs', news.title, news.body, formatRoute({ place: 'tasks', item, filters: {} }));
  });
</script>
