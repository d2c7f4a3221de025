import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { AutostartSetting } from '../../ports/autostart.ts';

/** The `startup` API: whether Skein starts at login, so that this machine rejoins the swarm by itself after being off. */
export const createStartupService = (login: AutostartSetting | null): SkeinServices['startup'] => ({
  get: async () => ({ on: (await login?.isOn()) ?? null }),
  set: async ({ on }) => {
    await login?.setEnabled(on);
    return { on: (await login?.isOn()) ?? null };
  },
});
