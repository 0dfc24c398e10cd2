<script lang="ts"></script>

<p>The manual comes with Parlor’s source, in the folder <code>docs</code>; begin with <code>README.md</code>.</p>
<p>For programs, the <a href="/docs/">API reference</a> lists all that this server answers.</p>
