<script lang="ts"></script>

<div class="help">
  <details>
    <summary>How do I talk with a character?</summary>
    <p>Choose somebody under Characters, or press <em>Join in</em> while you watch a conversation. Send an empty line to let them continue.</p>
  </details>
  <details>
    <summary>Why do the answers sound canned?</summary>
    <p>
      Without a language model, characters speak from a script. Whoever runs the server can open this page on the server’s own machine and
      connect one under Server: Ollama, LM Studio, llama.cpp, KoboldCpp, OpenRouter, OpenAI, Anthropic or Gemini.
    </p>
  </details>
  <details>
    <summary>How do I add my own character?</summary>
    <p>Open Characters. Drop your cards or their folder there, or press <em>Make a character</em>.</p>
  </details>
  <details>
    <summary>How does my phone or a friend get in?</summary>
    <p>By default only the server’s own machine can reach it. Whoever runs it finds the steps under Server.</p>
  </details>
  <details>
    <summary>Who can read what I write?</summary>
    <p>
      Those who are in the talk when you write it, whoever runs the server, and the provider of its language model. Under You, you can download
      or delete everything that is stored about you.
    </p>
  </details>
  <details>
    <summary>I forgot my password</summary>
    <p>Whoever runs the server can set a new one.</p>
  </details>
</div>
<p>For programs, the <a href="/docs/">API reference</a> lists every route of this server.</p>

<style>
  summary {
    padding-block: var(--s2);
    cursor: pointer;
  }
  .help p {
    margin-block-end: var(--s2);
    overflow-wrap: anywhere;
  }
</style>
