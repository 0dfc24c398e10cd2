<script lang="ts">
  import { asText } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Choice from './Choice.svelte';
  import Entries from './Entries.svelte';
  import Field from './Field.svelte';
  import Fold from './Fold.svelte';
  import Group from './Group.svelte';
  import Mechanic from './Mechanic.svelte';
  import ScriptedAnswers from './ScriptedAnswers.svelte';
  import Switch from './Switch.svelte';

  const ACCESS = [
    { value: 'open', label: 'Anybody' },
    { value: 'session', label: 'Signed-in people' },
  ];

  const forms = getForms();
</script>

<Group pointer="/world">
  <Field pointer="/world/title" label="Title" hint="" />
  <Field pointer="/world/about" label="About" kind="text" />
  <div class="editor-pair">
    <Field pointer="/world/pace" label="Pause between lines" hint="Such as 0, 30ms, 2.5s or 1m. Without one, the server’s setting applies." />
    <Choice pointer="/world/access" label="Who may enter" options={ACCESS} hint="" />
  </div>
  <Switch pointer="/world/guests" label="Guests may talk" />
  <Switch pointer="/world/players_only_play" label="Players only play" hint="They can’t edit, delete, narrate or save. That is left to your game’s backend." />
</Group>

<h2>What goes on</h2>
<Group pointer="/mechanics">
  <Mechanic name="rooms" label="Talks with people" hint="People may sit down with the characters. A world that is made only for that doesn’t need this switch.">
    {#if forms.value('/mechanics/rooms/allowed') !== undefined}<Switch pointer="/mechanics/rooms/allowed" label="Tables for several are allowed" hint="" />{/if}
    <Field pointer="/mechanics/rooms/lines_max" label="Lines that answer a person, at most" kind="number" hint="" />
  </Mechanic>
  <Mechanic name="exchange_limit" label="Conversations end" hint="A conversation among characters stops after a number of lines.">
    <Field pointer="/mechanics/exchange_limit/max" label="Lines in a conversation" kind="number" hint="" />
  </Mechanic>
  <Mechanic name="gossip" label="Gossip" hint="What one hears may be passed on behind somebody’s back.">
    <Field pointer="/mechanics/gossip/probability" label="Chance of gossip, from 0 to 1" kind="number" hint="" />
  </Mechanic>
  <Mechanic name="aside" label="Comments from the side" hint="One character comments on what the others say, and nobody answers.">
    <Choice pointer="/mechanics/aside/by" label="Who comments" options={forms.characters} none="Choose …" hint="" />
    <Field pointer="/mechanics/aside/probability" label="Chance of a comment, from 0 to 1" kind="number" hint="" />
  </Mechanic>
  <Mechanic name="travel" label="Travel" hint="They move between places in small groups. It needs places, and a home for everybody." />
  <Mechanic name="feed" label="Posts" hint="They post for all to read, and reply to what others post." />
</Group>

<Fold title="Topics" pointers={['/topics']}>
  <Entries list="/topics" noun="topic" describe={({ text, category }) => [asText(text), asText(category)]} fresh={() => ({ text: 'the weather' })}>
    {#snippet form(at)}
      <Field pointer="{at}/text" label="Topic" hint="Something to talk about, such as “the timetable”." isRequired />
      <Field pointer="{at}/category" label="Category" />
    {/snippet}
  </Entries>
</Fold>
<ScriptedAnswers pointer="/answers" title="Scripted answers of everybody" />
<p class="editor-lead">Scripts, further rules and everything else are edited in the text.</p>

<style>
  h2 {
    padding-top: var(--s4);
    border-top: 1px solid var(--line);
    font-size: var(--text-m);
  }
  p {
    padding-top: var(--s3);
    border-top: 1px solid var(--line);
  }
</style>
