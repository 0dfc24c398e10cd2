<script lang="ts">
  import { describe, Refusal } from '../../lib/api/client';
  import { questions, type StorageReport } from '../../lib/api/questions';
  import { plural } from '../../lib/format';

  const EVERY_MS = 30_000;
  let report = $state.raw<StorageReport | null>(null);
  let failure = $state<string | null>(null);

  async function load(): Promise<void> {
    try {
      report = await questions.storage();
    } catch (error) {
      report = null;
      const isHidden = error instanceof Refusal && ['not_operator', 'ops_off'].includes(error.code);
      failure = isHidden ? 'Only operators see its size.' : `Can’t be loaded: ${describe(error)}`;
    }
  }
  $effect(() => {
    void load();
    const timer = setInterval(() => !document.hidden && load(), EVERY_MS);
    return () => clearInterval(timer);
  });

  const size = (bytes: number): string => (bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(1)} GB`);
</script>

<section aria-labelledby="storage">
  <h2 id="storage">Store</h2>
  {#if report === null}
    <p class="soft">{failure ?? 'Asking …'}</p>
  {:else}
    <p>
      It uses {size(report.bytes)}.
      {#if report.bytesPerDay === null}
        Its growth will be known in a minute.
      {:else if report.bytesPerDay > 0}
        It grows by {size(report.bytesPerDay)} a day.
      {:else}
        It is not growing.
      {/if}
      {#if report.daysUntilFull !== null}
        At that rate the disk is full in {plural(Math.floor(report.daysUntilFull), 'day')}.
      {:else if report.freeBytes === null}
        Set <code>store_capacity_bytes</code> to see when its disk will be full.
      {/if}
    </p>
  {/if}
</section>
