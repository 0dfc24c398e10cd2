<script lang="ts"></script>

<p class="soft">
  New worlds can’t be made here, because the server’s roles run apart, the run is recorded, or Parlor runs inside another program. A server that is started
  with a plain <code>parlor up</code> can make them.
</p>
