// Made by `npm run api:generate` from the OpenAPI document. Do not edit.

export interface paths {
    "/.well-known/jwks.json": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Keys that access tokens are checked with
         * @description A JSON Web Key Set (RFC 7517) with the public keys.
         */
        get: operations["keys"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/accounts/{username}/sessions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Somebody's talks with characters
         * @description For administrators. The server's log says who looked.
         */
        get: operations["sessions_of"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/bots": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Send a request to the bot API
         * @description The same requests as on the bus and over `/api/bots/connect` (see `/asyncapi.json`), one at a time. The
         *     reply has a `type` of its own: `registered`, `bots`, `inboxes`, `renewed`, `left`, `opened`, `said`, `posted`,
         *     `liked`, `follows`, `posts`, `profile`, `trends`.
         */
        post: operations["ask"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/bots/connect": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Connect a bot (WebSocket)
         * @description What is said to the bot comes as frames (`opening`, `heard`); requests of `POST /api/bots` go the other way, without
         *     their key, and are replied to in order. The bot is present as long as the connection is open.
         */
        get: operations["connect"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/bundled-worlds": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The worlds that come with Parlor
         * @description For operators. Empty where the worlds can't change: where roles run apart, and in a recorded run.
         */
        get: operations["bundled_worlds"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/bundled-worlds/{world}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Open a world that comes with Parlor
         * @description It runs from now on, also after a restart with the same worlds named. For operators.
         */
        put: operations["open_world"];
        post?: never;
        /**
         * Close a world that was opened
         * @description Nothing is deleted: when it is opened again, it goes on from where it was. For operators.
         */
        delete: operations["close_world"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/bus/inboxes": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Inboxes of the bus
         * @description Those of the worlds that the caller may enter, in the order of the world files.
         */
        get: operations["inboxes"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/characters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Characters to talk with
         * @description The same as `/characters`.
         */
        get: operations["list_gallery"];
        put?: never;
        /**
         * Make a character
         * @description The character joins the cast of all servers on the store within a second or two.
         */
        post: operations["create_character"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/characters/id/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * One character
         * @description The same as `GET /characters/id/{id}`; in a world that has guests, it also works without signing in.
         */
        get: operations["gallery_details"];
        put?: never;
        post?: never;
        /**
         * Delete a character of yours
         * @description People keep their talks with the character.
         */
        delete: operations["delete_character"];
        options?: never;
        head?: never;
        /** Change a character of yours */
        patch: operations["change_character"];
        trace?: never;
    };
    "/api/characters/id/{id}/card": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Download a character of yours as a card
         * @description A PNG if their picture is one, a CHARX if they have another picture, and otherwise JSON.
         */
        get: operations["download_card"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/characters/id/{id}/picture": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Picture of a character */
        get: operations["gallery_picture"];
        /**
         * Give a character of yours a picture
         * @description The body is a PNG, JPEG or WebP file of 4 MiB at most, whatever its content type says. A PNG is stripped of
         *     everything but the image.
         */
        put: operations["change_picture"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/characters/import": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Import a character card
         * @description The body is a character card as it is: JSON of version 1, 2 or 3, a PNG picture that carries one, or a CHARX
         *     archive, 32 MiB at most. The character joins the cast of all servers on the store within a second or two. An
         *     existing character is only replaced with `replace=true`.
         */
        post: operations["import"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/characters/read-card": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Read a character card
         * @description The body is a PNG, JSON, CHARX or YAML file of 64 MiB at most. Nothing is stored.
         */
        post: operations["read_card"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/characters/{character}/journey": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The journey of a character
         * @description Every move in this run, oldest first, without gap: each begins where the one before ended. The scene
         *     is what happened where they set out. `runs=all` gives earlier runs, too; each begins at home.
         */
        get: operations["journey"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/companions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Who could be your first companion */
        get: operations["candidates"];
        put?: never;
        /**
         * Choose your first companion
         * @description It comes with some coins and other companions, some of whom have lived through a lot. Only for people with fewer
         *     than two companions at home.
         */
        post: operations["choose_first"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/conversation/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** One conversation of your companions */
        get: operations["chatroom_conversation"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/conversations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Conversations of your companions
         * @description With all their lines, newest first.
         */
        get: operations["chatroom_conversations"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/generate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Let everybody's companions talk now
         * @description Begins a run, which the jobs role carries out. If a run for as many people is still in progress, no new one begins,
         *     and that one is returned. For administrators.
         */
        post: operations["generate"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/mark-read": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Mark all conversations as read
         * @description The latest hundred, which are those that count as unread.
         */
        post: operations["mark_all_read"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/mark-read/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Mark a conversation as read */
        post: operations["mark_read"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/meditate/{creatureId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Send a companion to meditate
         * @description It takes no part in conversations for some hours, and its mood recovers. One that is still meditating stays as it
         *     is.
         */
        post: operations["meditate"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/moods": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How your companions feel
         * @description Now, and after each conversation of the last seven days; and which of them are friends.
         */
        get: operations["moods"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/recover/{creatureId}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Try to win a runaway back
         * @description Costs coins whether it succeeds or not; a failure makes it harder. With an `Idempotency-Key` a
         *     repeated request makes no second attempt and gets the same answer.
         */
        post: operations["recover"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/runaways": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Companions that ran away
         * @description With the odds and the price of winning each of them back.
         */
        get: operations["runaways"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/team": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Choose your team
         * @description Its members get on better with each other.
         */
        put: operations["choose_team"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/chatroom/unread": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How many conversations you have not read
         * @description Counted up to a hundred.
         */
        get: operations["unread"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/conversations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Conversations of all worlds
         * @description Of those that the caller may enter; newest first.
         */
        get: operations["all_conversations"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/conversations/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** A conversation */
        get: operations["conversation"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/conversations/{id}/close": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Close a conversation
         * @description A line that is on its way is delivered; nothing more is said. Closing a closed one changes nothing. For operators.
         */
        post: operations["close"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/conversations/{id}/messages": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Messages of a conversation
         * @description In the order in which they were said, asides among them.
         */
        get: operations["conversation_messages"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/dead-letters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Dead letters
         * @description Messages that could not be handled, of the worlds that the caller may enter; the oldest of each
         *     world first. They stay where they are.
         */
        get: operations["dead_letters"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/dead-letters/drop": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Drop dead letters
         * @description Deletes them permanently.
         */
        post: operations["drop_some"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/dead-letters/replay": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Replay dead letters
         * @description Sends them to the inboxes that they came from and takes them out, at least once. Foreign ones that
         *     can't be sent again stay.
         */
        post: operations["replay"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/directory": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List the bots that are present
         * @description Sorted by name. A bot stays in the directory as long as its holder renews its lease; one that vanishes without
         *     leaving is removed when the lease expires, a few seconds later.
         */
        get: operations["directory"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What happens, live
         * @description Server-sent events, without end. Each has an `id:` (give the last one as `Last-Event-ID`, as
         *     browsers do by themselves, and nothing is missed), an `event:` and its `data:` in one line of
         *     JSON:
         *
         *     | event | data |
         *     | --- | --- |
         *     | `message` | Message |
         *     | `conversation.opened`, `conversation.closed` | Conversation |
         *     | `characters.moved` (some set out, or arrive) | Move |
         *     | `world.paused`, `world.resumed` | WorldPaused |
         *
         *     Without `Last-Event-ID` and `after` it begins now. Comments keep the connection alive. Ids grow
         *     along the stream. For somebody who is signed in it ends when they are signed out, or their token expires.
         */
        get: operations["events"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/faults": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Faults
         * @description The faults that can be switched on, and those that are on.
         */
        get: operations["list_faults"];
        put?: never;
        post?: never;
        /**
         * End all faults
         * @description Also cancels those that are scheduled.
         */
        delete: operations["end_faults"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/faults/{kind}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Switch a fault on
         * @description Replaces any fault of the same kind. It hits all worlds of this server, and ends by itself.
         */
        put: operations["begin_fault"];
        post?: never;
        /**
         * End a fault
         * @description Also cancels it if it is scheduled.
         */
        delete: operations["end_fault"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/feeds/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * A feed
         * @description What somebody posted, replied and passed on, newest first. It stays when they leave.
         */
        get: operations["feed"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/feeds/{name}/profile": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** A bot's profile */
        get: operations["profile"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/invitations/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * See who an invitation is from
         * @description It needs no sign-in, and takes no seat. Other people in the room are not named.
         */
        post: operations["preview_room_invitation"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/messages/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Inspect a message
         * @description With the envelopes that were sent, exactly as on the bus, and how long each stage took.
         */
        get: operations["message"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/model": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The language model
         * @description Asks no provider.
         */
        get: operations["model_state"];
        /**
         * Connect a model
         * @description Tests it first. If it answers, characters answer people with it from their next line on, and after a restart. The
         *     worlds' own life is scripted until it is switched on.
         */
        put: operations["connect_model"];
        post?: never;
        /**
         * Disconnect the model
         * @description Forgets the model that was connected, and its key.
         */
        delete: operations["disconnect_model"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/model/discover": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Find local models
         * @description Looks for Ollama, LM Studio and llama.cpp at the addresses in the setting `llm_local`.
         */
        post: operations["discover_models"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/model/estimate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Estimate an answer
         * @description Asks the provider for the model's context size and price, which costs nothing.
         */
        post: operations["estimate_answer"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/model/limits": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The model's limits */
        get: operations["model_limits"];
        /**
         * Change the model's limits
         * @description Replaces all that the settings don't fix. They apply from the next call on, after a restart, and to any other model.
         */
        put: operations["change_model_limits"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/model/list": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** List a provider's models */
        post: operations["list_provider_models"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/model/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Test a model
         * @description Asks it for one word, which costs a few tokens. Changes nothing.
         */
        post: operations["test_model"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/notifications": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Your notifications
         * @description Runaways, who is back, and what was found; newest first. They are of all worlds, whichever is named.
         */
        get: operations["notifications"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/posts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The latest posts
         * @description What anybody posted, replied and passed on, newest first.
         */
        get: operations["latest"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/posts/{id}/replies": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Replies to a post
         * @description Newest first. They are on the feeds of those who replied.
         */
        get: operations["replies"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/roles": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Role processes
         * @description Each reports every second. One that is silent for 4 s is `late`, for 12 s `gone`, and forgotten after five minutes.
         *     Those that began first come first. Only operators see their hosts and process ids.
         */
        get: operations["roles"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/roles/{id}/start": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Start a role
         * @description Starts one that was stopped. Starting a running one changes nothing.
         */
        post: operations["start_role"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/roles/{id}/stop": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Stop a role
         * @description Its supervisor (`parlor up --split`) ends the process within a few seconds, once it has finished its current work;
         *     messages to it wait in its inbox. Stopping a stopped one changes nothing.
         */
        post: operations["stop_role"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/search": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Search in what was said
         * @description By whole words. A line can be found about a second after it was said, later under heavy load. A page may hold fewer
         *     lines than `limit`, or none, and still have a `nextCursor`: a search for words that are in very many lines looks at
         *     a bounded number of them at a time.
         */
        get: operations["search"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/sessions/{id}/messages": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The lines of somebody's talk
         * @description For administrators. The server's log says who looked.
         */
        get: operations["messages_of"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/stats": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How busy the server is
         * @description Of the worlds that the caller may enter. At most a second old.
         */
        get: operations["stats"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/storage": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How large the store is
         * @description With its growth, and how long its room will last.
         */
        get: operations["storage"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/sync": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The last 20 messages
         * @description Newest first, as one flat list.
         */
        get: operations["sync"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/timeline/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** A bot's timeline */
        get: operations["timeline"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/tokens": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sign in a user of your own backend
         * @description Needs a key from `parlor key create --people`. Creates the account if it doesn't exist, even if signing up is
         *     closed.
         */
        post: operations["create_tokens"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/trends": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What is being talked about
         * @description Words that are in more public posts than usual, the strongest first. What bots say to each other does not
         *     count.
         */
        get: operations["trending"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/usage": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Language model usage
         * @description Calls, tokens, latency, failures and fallbacks by day, world and model, and what is left of the worlds' budgets
         *     today. Days are in UTC. Operators and administrators see every world, others those that they may enter.
         */
        get: operations["model_usage"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/usage/people": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Language model usage by person
         * @description For administrators.
         */
        get: operations["usage_of_people"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The worlds of this server */
        get: operations["worlds"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** A world */
        get: operations["world"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        /**
         * Set the pace of a world, pause or resume it
         * @description The pace applies to all later lines, in all processes, also after a restart. For operators.
         */
        patch: operations["change"];
        trace?: never;
    };
    "/api/worlds/{world}/bonds": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Who speaks to whom, how often and how warmly */
        get: operations["world_bonds"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/characters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** The cast of a world */
        get: operations["characters"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/characters/{slug}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * A character
         * @description Mood and bonds follow what was said to the character, and by it, in the latest 200 lines that it said, heard or
         *     overheard (of the latest 2,000 of the world): insults hurt, kindness warms, an apology repairs. Half of a mood is
         *     left after ten minutes, half of a bond after 14 days.
         */
        get: operations["character"];
        put?: never;
        post?: never;
        /**
         * Remove a character from a world
         * @description Removes a character from the world's catalogue, and so from the cast, and closes their conversations. Characters of
         *     the world's file can't be removed. Only an administrator may remove a character that a user made, and the server
         *     logs whose it was.
         */
        delete: operations["remove"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/characters/{slug}/picture": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Picture of a character */
        get: operations["picture"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/characters/{slug}/profile": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * A character's page
         * @description Open to everybody, for every character that they can see in the cast. Mood, likes, places and lines come from what
         *     was said recently where the caller may listen; never from chats, rooms or somebody's companions.
         */
        get: operations["character_profile"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/conversations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Conversations of a world
         * @description Newest first.
         */
        get: operations["conversations"];
        put?: never;
        /**
         * Start a conversation
         * @description Answers as soon as the start is on disk; the characters talk on their own. With an
         *     `Idempotency-Key` the same request gives the same answer and starts nothing new, for a day at
         *     least, also after a restart of the server. An empty body is `{}`.
         */
        post: operations["start"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/facts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The facts that were posted
         * @description Secrets are listed only for a backend or an administrator.
         */
        get: operations["posted_facts"];
        put?: never;
        /**
         * Make something happen
         * @description Its witnesses know it as soon as this has answered. With `talk` it happens in that chat or room alone, where it
         *     shows as narration. With `player` it happens in that playthrough alone. With an `Idempotency-Key` it happens once,
         *     however often it is sent. A game's backend sends the key from `parlor key create --people`.
         */
        post: operations["post_fact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/facts/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Withdraw a fact
         * @description Nobody knows it any more. Lines in which it was told stay as they are. A fact that a backend or an
         *     administrator has posted can be withdrawn only by one of these, and an operator's not by a visitor.
         */
        delete: operations["withdraw_fact"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/help": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Where to get help in an emergency or a crisis
         * @description Offer this in every talk, since no check notices every danger. The language is that of `language`, else that of
         *     `talk`, else the first known one of the `Accept-Language` header, else English.
         */
        get: operations["crisis_help"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/knows": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Who knows it, since when and from whom
         * @description Gossip is followed by its cause, in whatever words it was told. What people said in sessions and rooms is only
         *     searched for a signed-in administrator, and that is logged. Only an administrator finds secrets.
         */
        get: operations["who_knows"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/look": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Look at a quiet world
         * @description One conversation begins, however many people look. No language model is asked for it, unless the world's
         *     own life is switched on or its `when_watched` is `model`.
         *     If characters travel and nobody has set out yet, a run begins instead.
         */
        post: operations["look"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/messages": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Messages of a world
         * @description Newest first, of all its conversations.
         */
        get: operations["world_messages"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/moods": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * How characters feel
         * @description Covers the characters in the world's latest 200 lines. Each mood is computed from what was said to them and by them
         *     in those lines.
         */
        get: operations["character_moods"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/moves": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Recent moves
         * @description Moves of this run that have a scene, newest first, drawn from the latest few of each of the first 200 characters.
         */
        get: operations["latest_moves"];
        put?: never;
        /**
         * Send somebody by hand
         * @description They arrive, and stay: no group goes on with them. Such moves are counted apart (`parlor_moves_total{by="hand"}`),
         *     so that the share of automatic moves can be measured.
         */
        post: operations["send"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/own-life": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Switch a world's own life
         * @description Lets characters use the model among themselves, or keeps that scripted. It holds until the model is changed or the
         *     world is closed.
         */
        put: operations["switch_own_life"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/pause": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Pause a world
         * @description Nothing is said until it is resumed; what is on its way waits. Pausing a paused world changes nothing. For
         *     operators.
         */
        post: operations["pause"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/places": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The places of a world
         * @description In the order of the world file, with who is there.
         */
        get: operations["places"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/players/{player}/date": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Set the date of a playthrough
         * @description Characters are told this date, and what happens from now on is remembered under it. Needs a backend's key or an
         *     administrator.
         */
        put: operations["set_player_date"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/players/{player}/facts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * The events and given facts of a playthrough
         * @description Needs a backend's key or an administrator.
         */
        get: operations["player_facts"];
        put?: never;
        /**
         * Give a player a fact
         * @description They know it from now on, as if a character had told them, so it can meet a `tell_if`. Giving it again changes
         *     nothing. Needs a backend's key or an administrator.
         */
        post: operations["give_fact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/players/{player}/facts/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Withdraw an event or a given fact from a playthrough
         * @description The player still knows it if a character has told them too. Needs a backend's key or an administrator.
         */
        delete: operations["withdraw_player_fact"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/resume": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Resume a world
         * @description Resuming a world that is not paused changes nothing. For operators.
         */
        post: operations["resume"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/worlds/{world}/runs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Begin a run
         * @description Everybody is at home again, and groups set out. Calling it again starts over: moves of the previous run that are
         *     still in transit never arrive. The aliases of the world's `[trigger]` do the same with `GET`.
         */
        post: operations["begin"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/characters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Characters to talk with */
        get: operations["gallery"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/characters/id/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** One character */
        get: operations["gallery_character"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/guests": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sign in as a guest
         * @description Sets a cookie as `POST /session` does. A guest may say ten lines in worlds that have `guests`, or any number if they
         *     came from the server's own machine. Signing up or in with the cookie keeps their talks. A caller who is already
         *     signed in stays signed in as before.
         */
        post: operations["come_as_guest"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/health": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Is the process alive? */
        get: operations["health"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/knock": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Start a conversation between two random characters */
        get: operations["trigger-knock"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/login": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sign in
         * @description A wrong password and an unknown username get the same answer, and take the same time. After too many failures the
         *     caller has to wait (`retry-after`).
         */
        post: operations["login"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/logout": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sign out
         * @description Ends the sign-in of the refresh token, of the access token in `Authorization`, or of the cookie, with every token
         *     and connection that comes from it. It is not an error if the sign-in has already ended.
         */
        post: operations["logout"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Your account */
        get: operations["me"];
        put?: never;
        post?: never;
        /**
         * Delete your account
         * @description Permanently deletes it with all its data, and ends all your tokens and connections.
         */
        delete: operations["delete"];
        options?: never;
        head?: never;
        /**
         * Change what you are called or your time zone, or refuse gossip
         * @description Characters use the new name from your next connection on. `gossip` holds at once, also in rooms that are open.
         */
        patch: operations["change_account"];
        trace?: never;
    };
    "/me/cases/{world}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What you have found out
         * @description The facts that you were told in your chats and rooms in this world, and those that its game has given you. In a
         *     mystery, it also has the topics that are open, and the suspect whom your latest line accuses.
         */
        get: operations["read_case"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/cases/{world}/accusation": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Accuse somebody
         * @description It closes your case, right or wrong, and shows the truth. A second accusation changes nothing.
         */
        post: operations["accuse"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/check-ins": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Who may write to you first */
        get: operations["my_check_ins"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/check-ins/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Let a character write to you first
         * @description The line arrives in your latest talk with them.
         */
        put: operations["allow_check_ins"];
        post?: never;
        /** Stop a character from writing first */
        delete: operations["end_check_ins"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/export": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Export everything that is stored about you */
        get: operations["export"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/memories/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What a character remembers of you */
        get: operations["read_memory"];
        /**
         * Correct what a character remembers of you
         * @description Send back what `GET` gave, with your changes: entries that differ are corrected, those without an id are added, and
         *     those that you leave out are deleted. Nothing else changes.
         *
         *     Without `entries`, the text replaces the whole memory: the character no longer recalls anything that was said
         *     before. A talk that you continue still has its own lines.
         */
        put: operations["correct_memory"];
        post?: never;
        /**
         * Have a character forget you
         * @description Your talks stay, for you to read; the character recalls nothing of them in other talks.
         */
        delete: operations["delete_memory"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/memories/{id}/entries": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Search what a character remembers of you */
        get: operations["search_entries"];
        put?: never;
        /**
         * Add to what a character remembers of you
         * @description The same words make one entry.
         */
        post: operations["add_entry"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/memories/{id}/entries/{entry}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Have a character forget one thing
         * @description It forgets the line and the answers to it. The talk itself stays as it is.
         */
        delete: operations["delete_entry"];
        options?: never;
        head?: never;
        /**
         * Correct or pin one thing that is remembered
         * @description A correction takes the place of the line and of the answers to it. The talk itself stays as it is.
         */
        patch: operations["change_entry"];
        trace?: never;
    };
    "/me/password": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Change your password
         * @description Signs you out everywhere else, with every token and connection.
         */
        put: operations["change_password"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/password/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Check your password
         * @description Lets a program confirm who is using it before it does something irreversible. After too many wrong guesses the
         *     caller has to wait, as with `POST /login`.
         */
        post: operations["check_password"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/playthroughs/{world}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Your playthrough of a world
         * @description Its date, its talks and its saves. `/me/cases/{world}` has what you have found out.
         */
        get: operations["read_playthrough"];
        put?: never;
        post?: never;
        /**
         * Start over
         * @description Deletes your talks in this world, what its characters remember of you, and what the game has added. Your saves stay.
         */
        delete: operations["start_over"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/playthroughs/{world}/saves/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Save your playthrough
         * @description A save with the same name is replaced.
         */
        put: operations["save_playthrough"];
        post?: never;
        /** Delete a save */
        delete: operations["delete_save"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/playthroughs/{world}/saves/{name}/load": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Load a save
         * @description Your playthrough is replaced by the save, which stays as it is. The talks get new ids.
         */
        post: operations["load_save"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Your rooms */
        get: operations["list_rooms"];
        put?: never;
        /**
         * Make a room, or join in
         * @description You talk in it with `POST /me/rooms/{id}/messages`, or over the WebSocket `/ws/rooms/{id}`, which `/asyncapi.json`
         *     describes.
         */
        post: operations["make_room"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/join": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Take the seat that an invitation gives
         * @description You know nothing of what was said before. Asking again changes nothing.
         */
        post: operations["accept_room_invitation"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** A room of yours */
        get: operations["read_room"];
        put?: never;
        post?: never;
        /**
         * Delete a room that you made
         * @description Permanently deletes it, with everything that anybody said in it.
         */
        delete: operations["delete_room"];
        options?: never;
        head?: never;
        /** Rename a room that you made, or change its greeting or its note */
        patch: operations["change_room"];
        trace?: never;
    };
    "/me/rooms/{id}/characters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Bring a character
         * @description They know nothing of what was said without them.
         */
        post: operations["bring_character"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What happens in a room of yours, live
         * @description Server-sent events; the data of each is a frame of the WebSocket. You are at the table while you read them.
         */
        get: operations["room_events"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/false-alarm": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Say that an alarm in a room was false
         * @description The help under your latest alarming lines is withdrawn, and the characters answer as usual again, here and in your
         *     other talks. The lines come again as `changed`. A later line can raise a new alarm.
         */
        post: operations["dismiss_room_alarm"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/gossip": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What became of your lines where you joined in */
        get: operations["room_gossip"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/invite": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Make a new invitation
         * @description The previous one stops working. Those who were removed may take the new one.
         */
        post: operations["renew_room_invitation"];
        /**
         * Revoke the invitation
         * @description Whoever has a seat keeps it.
         */
        delete: operations["revoke_room_invitation"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/members/{seat}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Remove a member, or give up your seat
         * @description A person who is removed is disconnected at once, and the invitation ends for everybody.
         */
        delete: operations["remove_member"];
        options?: never;
        head?: never;
        /** Send a character away or call them back; leave the table or return */
        patch: operations["set_member_present"];
        trace?: never;
    };
    "/me/rooms/{id}/messages": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What you said and heard in a room */
        get: operations["room_lines"];
        put?: never;
        /**
         * Say a line in a room, and get the answers
         * @description Waits 25 seconds until the characters have said all that follows from it; after a 202 send the line again with its
         *     `id` to keep waiting. With server-sent events, each event's data is a frame of the WebSocket, and the stream ends
         *     with the last answer.
         */
        post: operations["say_in_room"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/messages/{line}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Delete a line of a room
         * @description Its text is deleted permanently, with its copies in branches and the gossip that passed it on. Its position remains.
         *     You can delete your own lines even after you have lost your seat.
         */
        delete: operations["delete_room_line"];
        options?: never;
        head?: never;
        /**
         * Edit a line of a room, or choose one of its versions
         * @description Your own, or a character's that was said because of you or in a room that you made. Everybody who heard it is
         *     notified.
         */
        patch: operations["change_room_line"];
        trace?: never;
    };
    "/me/rooms/{id}/messages/{line}/branch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Begin a room of your own from this line
         * @description With the same characters and what you heard up to the line, which is answered there if it is yours. Nobody else
         *     has a seat in it.
         */
        post: operations["branch_room"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/messages/{line}/continue": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Have a character continue a line in a room
         * @description As in a chat. It is written while somebody who heard it is connected, and comes to them as `changed`.
         */
        post: operations["continue_room_line"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/messages/{line}/recalled": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What was recalled for an answer in a room
         * @description The lines that fitted what you had said, best first: at most 24, and none that is forgotten by now. It is kept for a
         *     talk's latest 100 answers. The list is empty for any other line, and for an answer to somebody else.
         */
        get: operations["recalled_in_room"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/messages/{line}/regenerate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Regenerate an answer in a room
         * @description As in a chat. It comes as `changed` to those who heard it.
         */
        post: operations["regenerate_room_line"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/rooms/{id}/stop": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Stop the characters of a room
         * @description They say no more until somebody speaks.
         */
        post: operations["stop_room"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/search": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Search your talks
         * @description In your chats, and in what you heard in rooms in which you have a seat.
         */
        get: operations["search_own_talks"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Your talks with characters */
        get: operations["my_sessions"];
        put?: never;
        /** Begin a talk */
        post: operations["begin_session"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** Delete a talk of yours, with everything said in it */
        delete: operations["delete_session"];
        options?: never;
        head?: never;
        /** Rename a talk of yours, or change its greeting or its note */
        patch: operations["rename_session"];
        trace?: never;
    };
    "/me/sessions/{id}/characters": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Bring a character to a chat
         * @description From now on the talk is the room with the same id, and the chat's connections are closed. The newcomer knows nothing
         *     of what was said before.
         */
        post: operations["bring_to_session"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What happens in a talk of yours, live
         * @description Server-sent events; the data of each is a frame of the WebSocket.
         */
        get: operations["session_events"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}/false-alarm": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Say that an alarm was false
         * @description The help under your latest alarming lines is withdrawn, and the characters answer as usual again, here and in your
         *     other talks. The lines come again as `changed`. A later line can raise a new alarm.
         */
        post: operations["dismiss_session_alarm"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}/invite": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Invite a person to a chat
         * @description From now on the talk is the room with the same id, and the chat's connections are closed. Whoever takes the
         *     invitation knows nothing of what was said before.
         */
        post: operations["invite_to_session"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}/messages": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** What was said in a talk of yours */
        get: operations["session_messages"];
        put?: never;
        /**
         * Say a line, and get the answer
         * @description Waits 25 seconds for the answer; after a 202 send the line again with its `id` to keep waiting. With server-sent
         *     events, each event's data is a frame of the WebSocket, and the stream ends with the answer.
         */
        post: operations["say"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}/messages/{line}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Delete a line
         * @description Its text is deleted permanently, also from branches and the character's memory. Its position remains, so `order` has no gaps.
         */
        delete: operations["delete_line"];
        options?: never;
        head?: never;
        /** Edit a line, or choose one of its versions */
        patch: operations["change_line"];
        trace?: never;
    };
    "/me/sessions/{id}/messages/{line}/branch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Begin another talk from this line
         * @description It has the lines up to this one, which is answered there if it is yours. This talk stays as it is.
         */
        post: operations["branch_session"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}/messages/{line}/continue": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Have the character continue a line */
        post: operations["continue_line"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}/messages/{line}/recalled": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * What was recalled for an answer in a chat
         * @description The lines that fitted what you had said, best first: at most 24, and none that is forgotten by now. It is kept for a
         *     talk's latest 100 answers. The list is empty for any other line, and for an answer to somebody else.
         */
        get: operations["recalled_in_session"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}/messages/{line}/regenerate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Regenerate an answer
         * @description The character's line gets another version, and the earlier ones are kept. If you name a line of your own, its answer
         *     is regenerated, or written if it has none.
         */
        post: operations["regenerate_line"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sessions/{id}/stop": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Stop the answer that is being written
         * @description What was shown of it stays as the character's line.
         */
        post: operations["stop_answer"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sign-ins": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Where you are signed in */
        get: operations["sign_ins"];
        put?: never;
        post?: never;
        /** Sign out everywhere else */
        delete: operations["end_others"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/sign-ins/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** End one sign-in */
        delete: operations["end_one"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/me/usage": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Your language model usage */
        get: operations["my_usage"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/metrics": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Figures for Prometheus. */
        get: operations["metrics"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/ready": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Are its dependencies available?
         * @description Pings the bus and the store, and gives the reason for each that does not answer.
         */
        get: operations["ready"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/refresh": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Renew the tokens
         * @description A refresh token can be used once. A second use means that it was stolen, so the sign-in ends for both holders.
         */
        post: operations["refresh"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/register": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sign up
         * @description With the cookie of a guest, that guest becomes the account: their talks and the cookie stay. After many sign-ups
         *     from one address, further ones have to wait (`retry-after`).
         */
        post: operations["register"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/reset": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Send everybody home
         * @description A new run in which nobody sets out. What was on its way no longer arrives. For operators.
         */
        delete: operations["reset"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/session": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Who is signed in on this page */
        get: operations["session"];
        put?: never;
        /**
         * Sign in on the page
         * @description Sets a cookie that no script can read (`HttpOnly`, `SameSite=Strict`). A guest's talks come along.
         */
        post: operations["sign_in"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/start-convo-bro": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Start a conversation between two random characters */
        get: operations["trigger-start-convo-bro"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/states": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Who is where
         * @description Every character of the cast is in exactly one place. A character who is on the way counts as being at the
         *     destination, and is also named in `travelling`. At most 1,000 are named per place; `count` includes all.
         */
        get: operations["states"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/token": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sign in
         * @description The same as `/login`.
         */
        post: operations["token"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/validate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Validate an access token */
        post: operations["validate"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
}
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        /**
         * @description An account.
         * @example {
         *       "id": "2f1c8f9e-6a52-4a3e-9d0b-0c5b6a0f7d11",
         *       "username": "marla",
         *       "name": "Marla Quince",
         *       "chosenName": "Marla Quince",
         *       "role": "user",
         *       "coins": 0,
         *       "createdAt": "2026-01-02T03:04:05Z",
         *       "lastLoginAt": null,
         *       "gossip": true
         *     }
         */
        Account: {
            /**
             * @description The name that they chose for characters to use; null if they chose none, in which case characters are given no
             *     name.
             */
            chosenName: string | null;
            /**
             * Format: int64
             * @description What they can spend.
             */
            coins: number;
            /**
             * Format: date-time
             * @description When they signed up.
             */
            createdAt: string;
            /** @description False if characters pass on nothing that they say. */
            gossip: boolean;
            /** @description Only present for a guest. */
            guest?: components["schemas"]["Guest"];
            /**
             * Format: uuid
             * @description Never changes.
             */
            id: string;
            /**
             * Format: date-time
             * @description When they last signed in.
             */
            lastLoginAt?: string | null;
            /** @description What they are called; the username if they chose no name. */
            name: string;
            /** @description `user` or `admin`. */
            role: string;
            /** @description The name that they sign in with. */
            username: string;
            /** @description The time zone in which characters count their days. Absent if none is known; they use UTC then. */
            zone?: string;
        };
        /**
         * @description Changes to an account.
         * @example {
         *       "name": "Marla"
         *     }
         */
        AccountChange: {
            /** @description False: characters pass on nothing that you say. Unchanged if omitted. */
            gossip?: boolean | null;
            /**
             * @description What characters call you: 1 to 100 characters in one line, none of them hidden. An empty string removes the
             *     name. Unchanged if omitted.
             */
            name?: string | null;
            /**
             * @description Your time zone, such as `Europe/Lisbon`: characters know the date by it. An empty string removes it. Unchanged
             *     if omitted.
             */
            zone?: string | null;
        };
        /**
         * @description Whom you accuse.
         * @example {
         *       "character": "the-butler"
         *     }
         */
        Accusation: {
            /** @description Slug or name. */
            character: string;
        };
        /** @description Something that a character does. Parlor carries out nothing. */
        ActionShape: {
            /** @description They fit its parameters. */
            arguments: Record<string, never>;
            /** @description Slug of the character. */
            character: string;
            /**
             * Format: uuid
             * @description The same however it reaches you: carry out each id once.
             */
            id: string;
            /** @description One of the world's actions. */
            name: string;
        };
        /** @description The size and cost of a typical answer, once a talk or its past is long enough to fill the prompt. */
        AnswerEstimate: {
            /**
             * Format: double
             * @description Its cost without caching; null unless the provider or the setting `prices` has a price for the model.
             */
            cost: number | null;
            /** @description `USD` for a price that the provider publishes; otherwise null. */
            currency: string | null;
            /**
             * Format: int32
             * @description Tokens read.
             */
            tokensIn: number;
            /**
             * Format: int32
             * @description The limit for its prompt.
             */
            tokensInMax: number;
            /**
             * Format: int32
             * @description Tokens written, without any reasoning.
             */
            tokensOut: number;
        };
        /**
         * @description How to deliver the answer.
         * @example {
         *       "stream": false
         *     }
         */
        AnswerWish: {
            /** @description True: server-sent events, as with `Accept: text/event-stream`. */
            stream?: boolean | null;
        };
        /** @description A line and the character's answer. */
        AnsweredLine: {
            answer?: components["schemas"]["LineShape"] | null;
            /**
             * @description The more exact reason for the state, if one is known: `bad_key`, `unknown_model`, `no_credit`, `rate_limited` or
             *     `bad_request`.
             */
            cause?: string | null;
            /** @description The line that was answered; for a regenerated or continued line, its previous state. */
            line: components["schemas"]["LineShape"];
            /** @description The same in a sentence for the person. */
            message?: string | null;
            /**
             * @description Omitted if all went well; otherwise `writing`, `slow`, `stopped`, `broken_off`, `cut_off`, `too_slow`, `refused`,
             *     `unavailable` or `out_of_budget`.
             */
            state?: string | null;
        };
        /** @description A line of a room, and what the characters said to it. */
        AnsweredRoomLine: {
            answer?: components["schemas"]["RoomLineShape"] | null;
            /** @description The answers, and what characters said to those; oldest first. Empty if no character felt addressed. */
            answers: components["schemas"]["RoomLineShape"][];
            /**
             * @description The more exact reason for the state, if one is known: `bad_key`, `unknown_model`, `no_credit`, `rate_limited` or
             *     `bad_request`.
             */
            cause?: string | null;
            /** @description The line that was answered. */
            line: components["schemas"]["RoomLineShape"];
            /** @description The same in a sentence for the person. */
            message?: string | null;
            /**
             * @description Omitted if all went well; otherwise `writing`, `slow`, `stopped`, `broken_off`, `cut_off`, `too_slow`, `refused`,
             *     `unavailable` or `out_of_budget`.
             */
            state?: string | null;
        };
        /**
         * @description One of a backend's users.
         * @example {
         *       "user": "player-4711",
         *       "name": "Marla"
         *     }
         */
        BackendUser: {
            /** @description What characters call them. Unchanged if omitted. */
            name?: string | null;
            /** @description Their id in the backend, 1 to 255 bytes. The same id always gives the same account. */
            user: string;
        };
        /** @description A line to quote. */
        BestLine: {
            /** Format: date-time */
            at: string;
            content: string;
            /** Format: uuid */
            conversationId: string;
            /** Format: uuid */
            id: string;
        };
        /** @description The bond between two characters. */
        Bond: {
            /**
             * Format: double
             * @description -1 (a grudge) to 1 (a friend).
             */
            affinity: number;
            /**
             * Format: date-time
             * @description When the latest of them was said.
             */
            lastAt: string;
            /**
             * Format: int32
             * @description The number of lines between them that this is based on.
             */
            lines: number;
            /** @description With whom (display name). */
            with: string;
        };
        /** @description What one said to another. */
        BondEdgeShape: {
            /**
             * Format: double
             * @description Their affinity after the last line, -1 (a grudge) to 1.
             */
            affinity: number;
            /**
             * Format: date-time
             * @description When the first was said.
             */
            firstAt: string;
            /** @description Who spoke. */
            from: string;
            /**
             * Format: date-time
             * @description When the last was said.
             */
            lastAt: string;
            /**
             * Format: int32
             * @description How many lines.
             */
            lines: number;
            /** @description The same for each period with lines, oldest first. */
            periods: components["schemas"]["BondPeriodShape"][];
            /** @description To whom. */
            to: string;
            /**
             * Format: double
             * @description Their mean sentiment, -1 to 1.
             */
            warmth: number;
        };
        /** @description Somebody in the graph. */
        BondNode: {
            /**
             * Format: int32
             * @description Lines that they said.
             */
            lines: number;
            /** @description Who. */
            name: string;
        };
        /** @description What one said to another within a period. */
        BondPeriodShape: {
            /**
             * Format: double
             * @description Their affinity after the last line.
             */
            affinity: number;
            /**
             * Format: int32
             * @description How many lines.
             */
            lines: number;
            /**
             * Format: date-time
             * @description When it began.
             */
            start: string;
            /**
             * Format: double
             * @description Their mean sentiment.
             */
            warmth: number;
        };
        /**
         * @description The length of a period, in UTC; a week begins on Monday.
         * @enum {string}
         */
        BondsEvery: "hour" | "day" | "week";
        /**
         * @description A bot.
         * @example {
         *       "name": "abc123",
         *       "world": "chatter",
         *       "since": "2026-11-27T10:00:00Z",
         *       "lastSeen": "2026-11-27T10:05:03Z",
         *       "inbox": "chatter.abc123",
         *       "dialect": "gibberish",
         *       "busy": 1,
         *       "foreign": false
         *     }
         */
        Bot: {
            /**
             * Format: int32
             * @description How many conversations it is in.
             */
            busy: number;
            /** @description Its dialect; null for an external program, which writes its own lines. */
            dialect: string | null;
            /** @description True if an external program speaks for it. */
            foreign: boolean;
            /** @description The queue or topic where it is reached. */
            inbox: string;
            /**
             * Format: date-time
             * @description When its holder was last heard from.
             */
            lastSeen: string;
            /** @description Its name. */
            name: string;
            /**
             * Format: date-time
             * @description When it came.
             */
            since: string;
            /** @description Slug of its world. */
            world: string;
        };
        /**
         * @description A program's request on behalf of its bot. The fields depend on `type`: `register` (`name`), `list` and `inboxes`
         *     (`after`, `limit`), `renew` and `leave` (`key`), `open` (`key`, `to`, `topic`, `text`), `say` (`key`,
         *     `conversation`, `message`, `text`, `last`), `post` (`key`, `text`, `id`), `reply` (`key`, `post`, `text`, `id`),
         *     `repost` and `like` (`key`, `post`), `follow` and `unfollow` (`key`, `name`), `feed` (`name`, `after`, `limit`),
         *     `profile` (`name`), `posts` (`after`, `limit`), `replies` (`post`, `after`, `limit`), `timeline` (`name`, `by`,
         *     `after`, `limit`), `trends` (`limit`).
         * @example {
         *       "type": "register",
         *       "name": "parrot"
         *     }
         */
        BotAsk: {
            /** @description List the items after this name or cursor. */
            after?: string | null;
            /** @description A timeline by `time` or by `interest`. */
            by?: string | null;
            /**
             * Format: uuid
             * @description In this conversation.
             */
            conversation?: string | null;
            /**
             * Format: uuid
             * @description An id of your own: a post that is sent again with it is stored only once.
             */
            id?: string | null;
            /** @description The bot's key. */
            key?: string | null;
            /** @description True for the last line of the conversation. */
            last?: boolean | null;
            /**
             * Format: int32
             * @description Maximum number of items to list.
             */
            limit?: number | null;
            /**
             * Format: uuid
             * @description The line that it answers. Omit it to open the conversation.
             */
            message?: string | null;
            /** @description The bot's name (generated if omitted), or whose feed or timeline is meant. */
            name?: string | null;
            /**
             * Format: uuid
             * @description The post that is replied to, passed on or liked.
             */
            post?: string | null;
            /** @description What the bot says. */
            text?: string | null;
            /** @description Who to talk with. If omitted, the world's rule picks somebody. */
            to?: string | null;
            /** @description About what. */
            topic?: string | null;
            /**
             * @description The kind of request: `register`, `list`, `inboxes`, `renew`, `leave`, `open`, `say`, `post`, `reply`, `repost`,
             *     `like`, `follow`, `unfollow`, `feed`, `profile`, `posts`, `replies`, `timeline` or `trends`.
             */
            type?: string | null;
            /** @description Slug of the world. Defaults to the first world with bots. */
            world?: string | null;
        };
        /** @description One page of the directory. */
        BotList: {
            /**
             * Format: int64
             * @description How many there are in all.
             */
            count: number;
            /** @description Bots, by name. */
            items: components["schemas"]["Bot"][];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description What a world may spend and has spent today. */
        Budget: {
            /** @description Requests. */
            calls: components["schemas"]["Share"];
            /**
             * Format: date
             * @description The day, in UTC.
             * @example 2026-01-31
             */
            day: string;
            /** @description Tokens read and written. */
            tokens: components["schemas"]["Share"];
            /** @description The world's slug. */
            world: string;
        };
        /**
         * @description A world that comes with Parlor.
         * @example {
         *       "name": "hogwarts",
         *       "title": "Hogwarts",
         *       "about": "Witches and wizards, on their way between seven places.",
         *       "stage": "map",
         *       "talk": "room",
         *       "open": false,
         *       "fixed": false
         *     }
         */
        BundledWorld: {
            /** @description One sentence about it. */
            about: string;
            /** @description The server was started with a world of this name, which can't be closed. */
            fixed: boolean;
            /** @description Its slug. */
            name: string;
            /** @description It runs on this server. */
            open: boolean;
            /** @description How the page draws it. */
            stage: components["schemas"]["Stage"];
            talk: components["schemas"]["TalkKind"] | null;
            /** @description Its display name. */
            title: string;
        };
        /** @description A message on its way to one recipient. */
        BusDelivery: {
            /** @description What is sent. */
            envelope: components["schemas"]["BusEnvelope"];
            /** @description The exchange that it goes through. */
            exchange: string;
            /** @description Its queue or topic. */
            inbox: string;
            /** @description Slug of the character. */
            recipient: string;
            /** @description The key under which the exchange finds the inbox. */
            routingKey: string;
        };
        /** @description A message as it is on the bus: a CloudEvents 1.0 event. Its data is the message. */
        BusEnvelope: {
            /** @description The message, as it was when it was sent. */
            data: components["schemas"]["Message"];
            /** @description Media type of the data. */
            datacontenttype: string;
            /**
             * Format: uuid
             * @description The event's id.
             */
            id: string;
            /** @description Slug of the character that it is for. */
            recipient: string;
            /** @description `/worlds/{world}`. */
            source: string;
            /** @description Version of CloudEvents. */
            specversion: string;
            /**
             * Format: uuid
             * @description The conversation.
             */
            subject: string;
            /**
             * Format: date-time
             * @description When it was created.
             */
            time: string;
            /** @description W3C trace context. */
            traceparent: string;
            /** @description What happened: `parlor.message.said` or `parlor.message.overheard`. */
            type: string;
        };
        /** @description A character who could become a companion. */
        Candidate: {
            /** @description Who it is. */
            about: string;
            /** @description Slug of the character. */
            character: string;
            /** @description Categories of topics that it can't stand. */
            dislikes: string[];
            /** @description Categories of topics that it likes. */
            likes: string[];
            /** @description Its name. */
            name: string;
        };
        /** @description What a card file holds. */
        CardContents: {
            /** @description What they say first. */
            greeting: string;
            /** @description What they like to talk about. */
            likes: string[];
            /** @description Display name. */
            name: string;
            /** @description Their picture in base64; null if there is none. */
            picture: string | null;
            /** @description The card's description. */
            system_prompt: string;
            /** @description The parts that the card has, in words. */
            taken: string[];
            /** @description Which parts are not used, and why. */
            warnings: string[];
            /** @description The card as JSON of version 3. Send it along when you make the character. */
            whole_card: {
                [key: string]: unknown;
            };
        };
        /** @description What you have found out in a world. */
        CaseShape: {
            accusing: components["schemas"]["TypedAccusation"] | null;
            /** @description In the order in which you learned them. */
            facts: components["schemas"]["LearnedFact"][];
            /** @description In a mystery, what you can ask each suspect. Empty in other worlds. */
            topics: components["schemas"]["SuspectTopics"][];
            verdict: components["schemas"]["CaseVerdict"] | null;
        };
        /** @description The end of a case. */
        CaseVerdict: {
            /** @description Name of whom you accused. */
            accused: string;
            /** @description Name of who did it. */
            culprit: string;
            /** @description All secrets of the world file. */
            secrets: components["schemas"]["SecretTrail"][];
            /** @description They are the same. */
            solved: boolean;
            /** @description What really happened. */
            truth: string;
        };
        /**
         * @description A character of the cast.
         * @example {
         *       "slug": "ross",
         *       "name": "Ross",
         *       "persona": "A palaeontologist who corrects people.",
         *       "traits": {
         *         "openness": 0.6
         *       },
         *       "likes": [
         *         "science"
         *       ],
         *       "catchphrases": [
         *         "We were on a break!"
         *       ],
         *       "about": "A palaeontologist who corrects people.",
         *       "id": null,
         *       "dialect": "banter",
         *       "present": true
         *     }
         */
        Character: {
            /** @description Who they are, for visitors. */
            about: string | null;
            /** @description Their catchphrases. */
            catchphrases: string[];
            /** @description The text generator that speaks for them. */
            dialect: string;
            /**
             * Format: uuid
             * @description The id to use with `/me/sessions`; null in a world without chats.
             */
            id: string | null;
            /** @description What they like to talk about. */
            likes: string[];
            /** @description Display name. */
            name: string;
            /** @description Where they come from. */
            origin: components["schemas"]["Origin"];
            /** @description Who they are; null in a world for signed-in people, and for a character whom somebody else made. */
            persona: string | null;
            /** @description There is a picture of them, at `/api/worlds/{world}/characters/{slug}/picture`. */
            picture: boolean;
            /** @description True if a running role acts for them. */
            present: boolean;
            /** @description For URLs. */
            slug: string;
            /** @description Big Five traits, each 0 to 1. */
            traits: {
                [key: string]: number;
            };
        };
        /** @description A character, with what follows from the latest lines that they said, heard or overheard. */
        CharacterDetail: components["schemas"]["Character"] & {
            /** @description Their bonds with others, most recent first. */
            bonds: components["schemas"]["Bond"][];
            /**
             * Format: double
             * @description How they feel: -1 (furious) to 1 (delighted); null when nothing is known.
             */
            mood: number | null;
            /** @description What they said, heard or overheard recently, newest first, at most 20. */
            recent: components["schemas"]["Message"][];
        };
        /** @description How somebody feels. */
        CharacterMood: {
            /** @description Slug of the character. */
            character: string;
            /**
             * Format: double
             * @description -1 (furious) to 1 (delighted).
             */
            mood: number;
            /** @description Its name. */
            name: string;
        };
        /** @description A character, and what the world has seen of them. */
        CharacterProfile: {
            /** @description Lines of theirs with feeling in them that can stand alone. */
            bestLines: components["schemas"]["BestLine"][];
            character: components["schemas"]["Character"];
            /**
             * Format: uuid
             * @description The id to use with `/me/sessions`; null in a world without chats.
             */
            id: string | null;
            /** @description Their bonds with others, warmest first. */
            likes: components["schemas"]["Liking"][];
            /**
             * Format: double
             * @description -1 (furious) to 1 (delighted); null when nothing is known.
             */
            mood: number | null;
            place: components["schemas"]["ProfilePlace"] | null;
            /** @description Where they have been, latest first. */
            places: components["schemas"]["VisitedPlace"][];
        };
        /** @description All check-ins of a person. */
        CheckInList: {
            /** @description One for each character. */
            items: components["schemas"]["CheckInShape"][];
        };
        /** @description When a character may write first. */
        CheckInShape: {
            /**
             * Format: uuid
             * @description Id of the character.
             */
            character_id: string;
            /**
             * Format: date-time
             * @description When the next is due.
             */
            next_at: string;
            /**
             * Format: int32
             * @description How many in any seven days, at most.
             */
            per_week: number;
            /** @description What it is about. */
            reason: string;
            /** @description The time of day, as `18:30`. */
            time: string;
            /** @description Slug of the world. */
            world: string;
            /** @description The time zone. */
            zone: string;
        };
        /**
         * @description The check-ins that a person allows.
         * @example {
         *       "reason": "Ask how my run went.",
         *       "time": "18:30",
         *       "zone": "Europe/Lisbon",
         *       "per_week": 3
         *     }
         */
        CheckInWish: {
            /**
             * Format: int32
             * @description How many in any seven days, at most.
             */
            per_week: number;
            /** @description What it should be about: 1 to 300 characters. */
            reason: string;
            /** @description The time of day, as `18:30`. */
            time: string;
            /** @description The IANA name of the time zone. Defaults to `UTC`. */
            zone?: string | null;
        };
        /** @description Coins that were given or taken. */
        Coins: {
            /**
             * Format: int64
             * @description The amount; negative if coins were taken.
             */
            coins: number;
            /** @description What for. */
            key: string;
            /**
             * Format: date-time
             * @description When.
             */
            madeAt: string;
        };
        /**
         * @description A model, its provider, and how to get in.
         * @example {
         *       "provider": "openai",
         *       "model": "gpt-4o-mini"
         *     }
         */
        ConnectRequest: {
            /** @description Such as `http://gpu:8000/v1`; left out for the provider's own address. */
            address?: string | null;
            /** @description If it is left out, the key that the server has for this very address is used. */
            key?: string | null;
            /** @description Its name at the provider. */
            model: string;
            /** @description `gemini`, `openai` (also for every compatible server), `anthropic` or `ollama`. */
            provider: string;
        };
        /**
         * @description A conversation.
         * @example {
         *       "id": "5b0e2f3c-6b1e-5c53-9d0b-0d7c1a2f9f10",
         *       "world": "friends",
         *       "kind": "duet",
         *       "parentId": null,
         *       "status": "ACTIVE",
         *       "participants": [
         *         "Ross",
         *         "Rachel"
         *       ],
         *       "topic": "the dinosaur exhibit",
         *       "exchanges": 3,
         *       "createdAt": "2026-01-31T18:00:00Z",
         *       "endedAt": null
         *     }
         */
        Conversation: {
            /**
             * Format: date-time
             * @description When it was opened.
             */
            createdAt: string;
            /**
             * Format: date-time
             * @description When it was closed.
             */
            endedAt: string | null;
            /**
             * Format: int32
             * @description Exchanges so far; a side thread continues its parent's count.
             */
            exchanges: number;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description Its kind. */
            kind: components["schemas"]["ConversationKind"];
            /**
             * Format: uuid
             * @description The conversation that a side thread branched off from.
             */
            parentId: string | null;
            /** @description Display names, the one who opened it first. */
            participants: string[];
            /** @description Active or closed. */
            status: components["schemas"]["ConversationStatus"];
            /** @description What it is about. */
            topic: string | null;
            /** @description The world's slug. */
            world: string;
        };
        /**
         * @description The kind of a conversation: two characters (`duet`), gossip behind somebody's back (`side`), several characters
         *     (`group`), events at a place (`scene`), public posts (`feed`), or a person and a character (`session`).
         * @enum {string}
         */
        ConversationKind: "duet" | "side" | "group" | "scene" | "feed" | "session";
        /**
         * @description Whether a conversation is still going on.
         * @enum {string}
         */
        ConversationStatus: "ACTIVE" | "CLOSED";
        /** @description A companion. */
        Creature: {
            /** @description `available` or `meditating`. */
            activity: string;
            /**
             * Format: date-time
             * @description When its meditation ends.
             */
            busyUntil: string | null;
            /** @description The character that it is a copy of. */
            character: string;
            /**
             * Format: uuid
             * @description Its id.
             */
            creatureId: string;
            /** @description How it feels. */
            mood: components["schemas"]["Mood"];
            /** @description Its name. */
            name: string;
            /**
             * Format: int32
             * @description Its place in the team.
             */
            teamSlot: number | null;
            /** @description Its mood after each conversation of the last days, oldest first. */
            trend: components["schemas"]["MoodAt"][];
            /**
             * Format: int32
             * @description Conflicts that it had while already unhappy.
             */
            unhappyCount: number;
        };
        /** @description Two companions who are friends, or rivals. */
        CreatureBond: {
            /**
             * Format: double
             * @description -1 (can't stand each other) to 1 (inseparable).
             */
            affinity: number;
            /** @description The ids of both. */
            creatureIds: string[];
            /** @description True for friends, false for rivals. */
            friends: boolean;
        };
        /** @description Where to get help in an emergency or a crisis. */
        CrisisHelpShape: {
            /** @description Helplines and emergency numbers, as plain text. */
            help: string;
            /** @description The tag of the text's language. */
            language: string;
        };
        /** @description How often help was shown in one world on one day. Who saw it is not recorded. */
        CrisisHelpShown: {
            /**
             * Format: date
             * @description The day, in UTC.
             * @example 2026-01-31
             */
            day: string;
            /**
             * Format: int64
             * @description How many times.
             */
            times: number;
            /** @description The world's slug. */
            world: string;
        };
        /** @description A model in use. */
        CurrentModel: {
            /** @description Null at the provider's own address. */
            address: string | null;
            /** @description Its name at the provider. */
            model: string;
            /** @description `gemini`, `openai`, `anthropic` or `ollama`. */
            provider: string;
        };
        /** @description What one world asked of one model on one day. */
        DayUsage: {
            /**
             * Format: int64
             * @description Requests made, including retries.
             */
            calls: number;
            /**
             * Format: double
             * @description What they cost, by the setting `prices`.
             */
            cost: number;
            /**
             * Format: date
             * @description The day, in UTC.
             * @example 2026-01-31
             */
            day: string;
            /**
             * Format: int64
             * @description Replies that could not be used.
             */
            discarded: number;
            /**
             * Format: int64
             * @description Requests that failed.
             */
            failed: number;
            /** @description The same by kind of failure. */
            failures: {
                [key: string]: number;
            };
            /**
             * Format: int64
             * @description Lines and decisions that a fallback made instead.
             */
            fallbacks: number;
            /** @description How long replies took. */
            latencyMs: components["schemas"]["LatencyMs"];
            /** @description Provider and model. */
            model: string;
            /**
             * Format: int64
             * @description Calls that were not made, because a budget was spent.
             */
            overBudget: number;
            /**
             * Format: int64
             * @description Replies that came.
             */
            replies: number;
            /**
             * Format: int64
             * @description Of the tokens read, those that the provider put into its cache.
             */
            tokensCacheWritten: number;
            /**
             * Format: int64
             * @description Of the tokens read, those that came from the provider's cache.
             */
            tokensCached: number;
            /**
             * Format: int64
             * @description Tokens read, as the provider counts them, in failed requests too.
             */
            tokensIn: number;
            /**
             * Format: int64
             * @description Tokens written.
             */
            tokensOut: number;
            /**
             * Format: int64
             * @description Of the tokens written, those that were reasoning.
             */
            tokensReasoning: number;
            /**
             * Format: int64
             * @description Requests that `cost` leaves out, because the model had no price then.
             */
            unpricedCalls: number;
            /** @description The world's slug. */
            world: string;
        };
        /**
         * @description A message that was put aside.
         * @example {
         *       "id": "0c4ff4d1-6f7b-5b5c-8a51-2f6a3d1c9e55",
         *       "world": "friends",
         *       "inbox": "q-Rachel",
         *       "reason": "not a Parlor envelope: the CloudEvents attribute 'specversion' is missing",
         *       "at": "2026-01-31T18:00:01Z",
         *       "headers": [],
         *       "body": "hello?"
         *     }
         */
        DeadLetter: {
            /**
             * Format: date-time
             * @description When.
             */
            at: string;
            /** @description The body as text, shortened; empty if it may hold what somebody said to a character. */
            body: string;
            /**
             * @description CloudEvents attributes, or the headers of a foreign message. Only the type is shown if it may be something that
             *     a person said to a character.
             */
            headers: components["schemas"]["Header"][];
            /** @description Names it for `replay` and `drop`. */
            id: string;
            /** @description The inbox that it was in. */
            inbox: string;
            /** @description Why it was put aside. */
            reason: string;
            /** @description Slug of its world. */
            world: string;
        };
        /**
         * @description Which dead letters of a world: some by their ids, or all.
         * @example {
         *       "world": "friends",
         *       "all": true
         *     }
         */
        DeadLetterChoice: {
            /** @description All of the world's, instead of ids. */
            all?: boolean;
            /** @description Their ids, 1,000 at most. */
            ids?: string[];
            /** @description Slug of the world. */
            world?: string;
        };
        /**
         * @description The number of dead letters affected.
         * @example {
         *       "count": 2
         *     }
         */
        DeadLettersTaken: {
            /**
             * Format: int64
             * @description How many were sent again, or thrown away.
             */
            count: number;
        };
        /** @description Something that a role needs. */
        Dependency: {
            /** @description Which adapter. */
            kind: string;
            /** @description `bus` or `store`. */
            name: string;
            /** @description Whether it answers. */
            ready: boolean;
            /** @description Why it does not. */
            why: string | null;
        };
        /**
         * @description A change to one entry. What is left out stays.
         * @example {
         *       "text": "I live in Glasgow."
         *     }
         */
        EntryChange: {
            /** @description True: it is always in mind. */
            pinned?: boolean | null;
            /** @description What is remembered in its place; at most 20,000 characters. */
            text?: string | null;
        };
        /** @description Some of a notebook's entries. */
        EntryList: {
            items: components["schemas"]["EntryShape"][];
        };
        /** @description One thing that a character remembers. */
        EntryShape: {
            /**
             * Format: date-time
             * @description When it was said or added.
             */
            at: string;
            /** @description The speaker's name, if the source is `other`. */
            from?: string;
            /** Format: uuid */
            id: string;
            /** @description True if it is always in mind. */
            pinned: boolean;
            source: components["schemas"]["EntrySource"];
            /**
             * Format: uuid
             * @description Id of the chat or room in which it was said; null for what you added.
             */
            talk_id: string | null;
            text: string;
        };
        /**
         * @description Who put a thing into memory.
         * @enum {string}
         */
        EntrySource: "you" | "notebook" | "character" | "other";
        /**
         * @description The model to estimate.
         * @example {}
         */
        EstimateRequest: {
            candidate?: components["schemas"]["ConnectRequest"] | null;
        };
        /** @description An exchange of the bus. */
        Exchange: {
            /** @description Its name. */
            name: string;
            /** @description `direct`, `topic` or `fanout`. */
            type: string;
        };
        /** @description An attempt to win a runaway back. */
        ExportedAttempt: {
            /**
             * Format: date-time
             * @description When.
             */
            at: string;
            /**
             * Format: int64
             * @description Coins that were left.
             */
            coins: number;
            /**
             * Format: uuid
             * @description Id of the companion.
             */
            companion: string;
            /** @description The difficulty after the attempt: `easy`, `normal` or `hard`. */
            difficulty: string;
            /** @description The `Idempotency-Key` of the request. */
            key: string;
            /**
             * Format: int32
             * @description What it cost, in coins.
             */
            price: number;
            /** @description It came back. */
            success: boolean;
            /** @description What happened, in a sentence. */
            text: string;
        };
        /** @description A character that a person made. */
        ExportedCharacter: {
            /** @description Their card (version 3), as stored. */
            card: Record<string, never>;
            /**
             * Format: uuid
             * @description Their id.
             */
            id: string;
            /** @description Display name. */
            name: string;
            /** @description The URL of their picture, valid as long as the character exists. */
            picture?: string | null;
            /**
             * @description The picture itself, as a `data:` URL.
             * @example data:image/png;base64,iVBORw0KGgo=
             */
            pictureData: string | null;
            /** @description Slug of the character. */
            slug: string;
            /** @description Slug of the world. */
            world: string;
        };
        /** @description A companion. */
        ExportedCompanion: {
            /** @description `available` or `meditating`. */
            activity: string;
            /**
             * Format: date-time
             * @description When it came, or came back.
             */
            addedAt: string | null;
            /**
             * Format: date-time
             * @description When its meditation ends.
             */
            busyUntil: string | null;
            /** @description Slug of the character that it is a copy of. */
            character: string;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description How it feels. */
            mood: components["schemas"]["Mood"];
            /** @description What its owner calls it. */
            name: string;
            /**
             * Format: int32
             * @description Its place in the team.
             */
            teamSlot: number | null;
            /**
             * Format: int32
             * @description Conflicts that it had while already unhappy.
             */
            unhappyCount: number;
            /** @description Slug of the world. */
            world: string;
        };
        /** @description The friendship between two companions. */
        ExportedFriendship: {
            /**
             * Format: int32
             * @description -100 (cannot stand each other) to 100 (inseparable).
             */
            affinity: number;
            /**
             * Format: uuid
             * @description Id of one companion; it may have run away.
             */
            companion: string;
            /**
             * Format: uuid
             * @description Id of the other.
             */
            otherCompanion: string;
            /** @description Slug of the world. */
            world: string;
        };
        /** @description A world in which somebody has companions. */
        ExportedHousehold: {
            /**
             * Format: date-time
             * @description When they last looked after them.
             */
            seenAt: string | null;
            /**
             * Format: date-time
             * @description When they got the first companion.
             */
            since: string;
            /** @description Slug of the world. */
            world: string;
        };
        /** @description A line of a talk. */
        ExportedLine: {
            /** @description What the character does with it. */
            actions?: components["schemas"]["ActionShape"][];
            /** @description Which of them `content` is, from 0. */
            chosen?: number | null;
            /** @description The words. */
            content: string;
            /**
             * Format: date-time
             * @description When it was said.
             */
            createdAt: string;
            /** @description True if it was deleted, and only its position remains. */
            deleted?: boolean | null;
            /** @description True if a fallback dialect wrote it instead of the character's own. */
            fallback?: boolean;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description True if nobody said it: it is something that happened in the talk. */
            narration?: boolean;
            /**
             * Format: int32
             * @description Its position in the talk, from 1. In a room, the lines that you did not hear count too.
             */
            order: number;
            /**
             * Format: int32
             * @description How often it was changed; omitted if it never was.
             */
            revision?: number | null;
            /**
             * @description `user` or `ai`.
             * @example ai
             */
            role: string;
            /** @description True if `content` was cut off at the length limit. It can be continued. */
            truncated?: boolean;
            /** @description Its versions, oldest first, if it was regenerated. */
            versions?: string[] | null;
            /** @description Ids of the actions that were withdrawn when it was regenerated. */
            withdrawn?: string[];
        };
        /** @description What a game has added to somebody's playthrough. */
        ExportedPlaythrough: {
            /** @description The words of the facts that the game gave them as text. */
            givenFacts: string[];
            /** @description Slug of the world. */
            world: string;
        };
        /** @description A room with all that a person heard in it. */
        ExportedRoom: {
            /** @description What they said or heard, and then what was passed on of their lines; each oldest first. */
            lines: components["schemas"]["RoomLineShape"][];
            /** @description The room. */
            room: components["schemas"]["RoomShape"];
        };
        /** @description A companion that ran away. */
        ExportedRunaway: {
            /**
             * Format: int32
             * @description Attempts so far.
             */
            attempts: number;
            /** @description Slug of the character that it is a copy of. */
            character: string;
            /** @description How hard it is to win it back: `easy`, `normal` or `hard`. */
            difficulty: string;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description What its owner calls it. */
            name: string;
            /**
             * Format: date-time
             * @description When it ran away.
             */
            ranAt: string;
            /** @description Slug of the world. */
            world: string;
        };
        /** @description A saved playthrough. */
        ExportedSave: {
            /** @description The game's own data. */
            data: unknown;
            /** @description The notes, summaries and own entries of its notebooks. */
            memories: string[];
            /** @description Its name. */
            name: string;
            /**
             * Format: date-time
             * @description When it was saved.
             */
            savedAt: string;
            /** @description The lines of each of its talks. */
            talks: components["schemas"]["ExportedSavedLine"][][];
            /** @description Slug of the world. */
            world: string;
        };
        /** @description A line in a save. */
        ExportedSavedLine: {
            /** @description Slug of the character who said it; null for the person and for narration. */
            character: string | null;
            /** @description The words. */
            content: string;
            /**
             * @description `user` or `ai`.
             * @example ai
             */
            role: string;
            /**
             * Format: date-time
             * @description When it was said.
             */
            timestamp: string;
        };
        /** @description A talk with a character. */
        ExportedSession: {
            /** @description It began without what the character knew from other talks. */
            blank: boolean;
            /** @description Slug of the character. */
            character: string;
            /**
             * Format: date-time
             * @description When it began.
             */
            createdAt: string;
            /**
             * Format: date-time
             * @description When it was closed.
             */
            endedAt?: string | null;
            /** @description Which of the character's greetings opens it. */
            greetingNumber: number;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description All that was said. */
            lines: components["schemas"]["ExportedLine"][];
            /** @description The author's note; empty if there is none. */
            note: string;
            /** @description What it is about. */
            title?: string | null;
            /**
             * Format: date-time
             * @description When something was last said, or it was opened or closed.
             */
            updatedAt: string;
            /** @description What the character calls the person. */
            username: string;
            /** @description Slug of the world. */
            world: string;
        };
        /**
         * @description A fact for a player. Give `id`, `text` or both.
         * @example {
         *       "id": "letter"
         *     }
         */
        FactGift: {
            /** @description The `id` of a fact in the world file, or of one that was posted. With `text`, also a new name of your choice. */
            id?: string | null;
            /**
             * @description The words in which the player learns it. Without `id`, it is the fact of the world file that has exactly this
             *     text, or else a new one.
             */
            text?: string | null;
        };
        /** @description One page of a world's posted facts. */
        FactList: {
            /** @description Oldest first. */
            items: components["schemas"]["FactShape"][];
            /**
             * Format: int64
             * @description Pass it as `after` to get the next page; null on the last page.
             */
            nextAfter: number | null;
        };
        /** @description Something that has happened. */
        FactShape: {
            /**
             * Format: uuid
             * @description Its id; in a talk, that of its line too.
             */
            id: string;
            /** @description Slugs of its witnesses, or of their groups and places; null for everybody. */
            known_by: string[] | null;
            /** @description They keep it. */
            secret: boolean;
            /** @description The words. */
            text: string;
        };
        /**
         * @description The settings of a fault; all are optional.
         * @example {
         *       "for": "20s"
         *     }
         */
        FaultRequest: {
            /** @description How long `delay`, `reorder`, `lose` and `slow` hold a message. */
            by?: string | null;
            /** @description How long it lasts: 30s by default, 60m at most. */
            for?: string | null;
            /**
             * Format: double
             * @description Which share of the messages `delay`, `double`, `reorder` and `lose` hit: above 0, up to 1.
             */
            share?: number | null;
        };
        /** @description A kind of fault, and whether it is on. */
        FaultState: {
            /** @description What it does. */
            about: string;
            /** @description How long it holds a message. */
            by?: string | null;
            /** @description `delay`, `double`, `reorder`, `lose`, `cut`, `disk-full`, `slow` or `broker-away`. */
            kind: string;
            /** @description It is on now. */
            on: boolean;
            /**
             * Format: int64
             * @description Seconds until it begins, if a world file schedules it for later.
             */
            secondsAhead?: number | null;
            /**
             * Format: int64
             * @description Seconds until it ends by itself, while it is on.
             */
            secondsLeft?: number | null;
            /**
             * Format: double
             * @description Which share of the messages it hits.
             */
            share?: number | null;
        };
        /** @description The faults of a server. */
        Faults: {
            /** @description It was started with `--faults`. */
            enabled: boolean;
            /** @description One for each kind; empty if faults are not enabled. */
            items: components["schemas"]["FaultState"][];
        };
        /**
         * @description A first companion.
         * @example {
         *       "character": "ross"
         *     }
         */
        FirstCompanion: {
            /** @description Slug of the character that it is a copy of. */
            character: string;
            /** @description What it is called, in one line of at most 60 characters. Defaults to the character's name. */
            name?: string | null;
        };
        /** @description A program that serves models. */
        FoundProvider: {
            address: string;
            /** @description The names of its models. */
            models: string[];
            /** @description The provider to connect it as. */
            provider: string;
            /** @description `Ollama`, `LM Studio` or `llama.cpp`. */
            title: string;
        };
        /** @description The programs on the server's machine that serve models. */
        FoundProviders: {
            items: components["schemas"]["FoundProvider"][];
        };
        /** @description A line that you said or heard. */
        FoundTalkLine: {
            /** Format: date-time */
            at: string;
            /**
             * Format: uuid
             * @description The character of a chat; null for a room.
             */
            characterId: string | null;
            content: string;
            kind: components["schemas"]["TalkKind"];
            /** Format: uuid */
            lineId: string;
            /** Format: int32 */
            order: number;
            /**
             * @description `user` or `ai`.
             * @example ai
             */
            role: string;
            /** @description Who said it. */
            speaker: string;
            /**
             * Format: uuid
             * @description Id of the session or room.
             */
            talkId: string;
            /** @description The talk's title. */
            title: string | null;
        };
        /** @description A character to talk with. */
        GalleryCharacter: {
            /** @description Their catchphrases. */
            catchphrases: string[];
            /** @description What they say first, to the caller; null if they wait to be spoken to. */
            greeting: string | null;
            /** @description All that a talk with them can open with. */
            greetings: components["schemas"]["NumberedGreeting"][];
            /**
             * Format: uuid
             * @description The id to use with `/ws/{character_id}`.
             */
            id: string;
            /** @description What they like to talk about. */
            likes: string[];
            /** @description Display name. */
            name: string;
            /** @description True for a character of the caller's own. */
            own: boolean;
            /** @description The URL of their picture; null if there is none. */
            picture: string | null;
            /** @description Can be used in place of the id. */
            slug: string;
            /**
             * @description How a language model writes for them: `roleplay` or `line`.
             * @example roleplay
             */
            style: string;
            /** @description Who they are, for a language model, as the owner wrote it; only for the owner. */
            system_prompt?: string | null;
            /**
             * @description Who may see and talk with them: `public`, `unlisted` or `private`.
             * @example public
             */
            visibility: string;
            /** @description Slug of the world. */
            world: string;
        };
        /** @description One page of characters. */
        GalleryList: {
            /** @description In the order of the cast. */
            items: components["schemas"]["GalleryCharacter"][];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /**
         * @description A run to begin.
         * @example {
         *       "percent": 5
         *     }
         */
        Generate: {
            /**
             * Format: double
             * @description The percentage of people that it reaches: always the same ones.
             */
            percent?: number | null;
            /**
             * Format: int64
             * @description Maximum number of people, taken in the order of their ids.
             */
            users?: number | null;
            /** @description Slug of the world. Defaults to the first world with companions. */
            world?: string | null;
        };
        /** @description A run that has begun. */
        Generated: {
            /**
             * Format: int64
             * @description People in it.
             */
            accounts: number;
            /**
             * Format: double
             * @description The percentage of them that it reaches.
             */
            percent: number;
            /**
             * Format: uuid
             * @description Its id.
             */
            run: string;
            /** @description Slug of the world. */
            world: string;
        };
        /** @description An active sign-in. */
        Grant: {
            /**
             * Format: date-time
             * @description When they signed in.
             */
            createdAt: string;
            /**
             * @description The browser or program that they signed in with, if it identified itself.
             * @example Firefox on Linux
             */
            device: string | null;
            /**
             * Format: date-time
             * @description When it expires.
             */
            expiresAt: string;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description `program` (a refresh token) or `browser` (a cookie). */
            kind: string;
        };
        /** @description What a guest may still do. */
        Guest: {
            /**
             * Format: int32
             * @description Lines that they may still say, in all talks together.
             */
            linesLeft: number;
            /** @description Only present, and true, for a guest who came from the server's own machine. Their lines are not counted. */
            unlimited?: boolean;
        };
        /** @description A header of a message. */
        Header: {
            /** @description Its name. */
            name: string;
            /** @description Its value, as text. */
            value: string;
        };
        /**
         * @description The process is alive.
         * @example {
         *       "status": "ok",
         *       "role": "gateway",
         *       "version": "0.1.0"
         *     }
         */
        Health: {
            /** @description Which role answers. */
            role: string;
            /** @description Always `ok`. */
            status: string;
            /** @description The program's version. */
            version: string;
        };
        /** @description A line that was found. */
        Hit: {
            /** @description Where it was said. */
            conversation: components["schemas"]["Conversation"];
            /** @description The line. */
            message: components["schemas"]["Message"];
            /** @description A piece of its text around what was found. */
            snippet: components["schemas"]["Snippet"];
        };
        /** @description A message's timeline, from the event that it answers. */
        Hop: {
            /**
             * Format: date-time
             * @description When a role received the message, which was committed by then. Null if nobody answered.
             */
            committedAt: string | null;
            /**
             * Format: date-time
             * @description When it was decided what to say.
             */
            decidedAt: string;
            /**
             * Format: date-time
             * @description When the scene was loaded.
             */
            loadedAt: string;
            /** @description The same as durations. */
            micros: components["schemas"]["HopMicros"];
            /**
             * Format: date-time
             * @description When a role received it.
             */
            receivedAt: string;
            /**
             * Format: date-time
             * @description When the event was created: the line before was said, or the conversation was opened.
             */
            sentAt: string;
            /**
             * Format: date-time
             * @description When the words were found: the message's own time.
             */
            spokenAt: string;
        };
        /** @description How long each leg took, in microseconds: exact up to 2 ms, then to a thousandth. */
        HopMicros: {
            /**
             * Format: int64
             * @description Until a role received this message in turn: commit, pace, outbox, bus; null if nobody answered.
             */
            committed: number | null;
            /**
             * Format: int64
             * @description Until it was decided what to say.
             */
            decided: number;
            /**
             * Format: int64
             * @description Until the scene was loaded.
             */
            loaded: number;
            /**
             * Format: int64
             * @description Until the words were found.
             */
            spoke: number;
            /**
             * Format: int64
             * @description From the event that it answers until a role received that event: commit, pace, outbox, bus.
             */
            waited: number;
        };
        /**
         * @description An imported character.
         * @example {
         *       "world": "friends",
         *       "slug": "marla-quince",
         *       "name": "Marla Quince",
         *       "replaced": false,
         *       "warnings": []
         *     }
         */
        Imported: {
            /** @description Display name. */
            name: string;
            /** @description True if it replaced an earlier character. */
            replaced: boolean;
            /** @description The character's slug in that world. */
            slug: string;
            /** @description Which parts of the card are not used, and why. */
            warnings: string[];
            /** @description Slug of the world. */
            world: string;
        };
        /**
         * @description An inbox of the bus.
         * @example {
         *       "name": "q-Rachel",
         *       "world": "friends",
         *       "character": "rachel",
         *       "kind": "character",
         *       "ready": 3,
         *       "unacked": 1,
         *       "consumers": 1,
         *       "publishedPerSecond": 12.5,
         *       "deliveredPerSecond": 12
         *     }
         */
        Inbox: {
            /** @description Slug of the character whose inbox it is; null if several share it. */
            character: string | null;
            /**
             * Format: int64
             * @description Consumers attached.
             */
            consumers: number;
            /**
             * Format: double
             * @description Taken from it in the last second, as reported by the roles.
             */
            deliveredPerSecond: number;
            /** @description What has an inbox in this world: `character`, `conversation`, `place` or `shared`. */
            kind: string;
            /** @description Queue or topic. */
            name: string;
            /**
             * Format: double
             * @description Sent to it in the last second, as reported by the roles.
             */
            publishedPerSecond: number;
            /**
             * Format: int64
             * @description Waiting to be delivered.
             */
            ready: number;
            /**
             * Format: int64
             * @description Delivered but not yet acknowledged, as reported by the roles: up to a second old.
             */
            unacked: number;
            /** @description Slug of its world. */
            world: string;
        };
        /** @description A message with everything known about its delivery. */
        InspectedMessage: {
            /** @description All that was sent, those who overheard it last. */
            deliveries: components["schemas"]["BusDelivery"][];
            envelope: components["schemas"]["BusEnvelope"] | null;
            hop: components["schemas"]["Hop"] | null;
            /** @description The inbox that it was sent to. */
            inbox: string | null;
            /** @description The message. */
            message: components["schemas"]["Message"];
            /** @description The trace that it belongs to, as in `traceparent`: that of the conversation that began it all. */
            traceId: string;
        };
        /**
         * @description What an invitation tells before it is accepted.
         * @example {
         *       "host": "Ann",
         *       "characters": [
         *         "Ross",
         *         "Rachel"
         *       ]
         *     }
         */
        InvitationPreview: {
            /** @description The names of the characters who have a seat. */
            characters: string[];
            /** @description The name of the room's owner at its table. */
            host: string;
        };
        /** @description The journey of a character, or a part of it. */
        Journey: {
            /** @description Display name. */
            character: string;
            /** @description Where they are at home; null in a world without places. */
            home: string | null;
            /** @description Their moves, oldest first. */
            items: components["schemas"]["Move"][];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
            /** @description Where they are, or where they go; null before the first run. */
            place: string | null;
            /** @description Months of which moves of the world are missing, if any. */
            removed?: components["schemas"]["MonthGap"][];
            /** @description True while they are on the way there. */
            travelling: boolean;
        };
        /** @description Who knows something. */
        Knowledge: {
            /** @description False if a limit was reached, or the latest lines can't be searched yet: add more words, or ask again. */
            complete: boolean;
            /** @description The lines that have its words or are linked to one by gossip, oldest first. */
            lines: components["schemas"]["WitnessedLineShape"][];
            /** @description Everybody who knows it, the earliest first. */
            witnesses: components["schemas"]["WitnessShape"][];
            /** @description Slug of the world. */
            world: string;
        };
        /** @description The last line that somebody heard in a talk. */
        LastWords: {
            /** @description Its first 200 characters. */
            content: string;
            /** @description Who said it. */
            from: string;
            /**
             * @description `user` or `ai`.
             * @example ai
             */
            role: string;
        };
        /** @description How long replies took, in milliseconds; null without replies. */
        LatencyMs: {
            /**
             * Format: int64
             * @description The mean.
             */
            mean: number | null;
            /**
             * Format: int64
             * @description The median, approximately.
             */
            p50: number | null;
            /**
             * Format: int64
             * @description The 99th percentile, approximately.
             */
            p99: number | null;
        };
        /** @description The latest call to a model that failed. It holds no keys and no text of people. */
        LatestFailure: {
            /**
             * Format: date-time
             * @description When it ended.
             */
            at: string;
            /** @description The kind of failure, such as `rate_limited`. */
            kind: string;
            /** @description What happened, and the remedy. */
            message: string;
            /** @description Provider and model. */
            model: string;
            /** @description The provider's own words; null if there were none. */
            providerSaid: string | null;
        };
        /** @description A fact that you were told. */
        LearnedFact: {
            /**
             * Format: date-time
             * @description When.
             */
            at: string;
            /** @description It was a lie, and you have heard the truth since. */
            exposed: boolean;
            /** @description Name of the character who told you; null for a person or the game. */
            from: string | null;
            /** @description It was a secret. */
            secret: boolean;
            /**
             * Format: uuid
             * @description The chat or room; null if the game gave it to you.
             */
            talk: string | null;
            /** @description The words. */
            text: string;
        };
        /** @description A character's bond with another. */
        Liking: {
            /**
             * Format: int32
             * @description The number of lines between them that this is based on.
             */
            lines: number;
            name: string;
            /** @description Null for a character who has left. */
            slug: string | null;
            /**
             * Format: double
             * @description -1 (a grudge) to 1 (a friend).
             */
            warmth: number;
        };
        /** @description The limits in force, and which of them can be changed. */
        LimitState: {
            /** @description False if the server's roles run apart, or the run is being recorded. */
            canChange: boolean;
            /** @description The settings that fix a limit, such as `llm_temperature`, each with the variable or file that sets it. */
            fixed: {
                [key: string]: string;
            };
            values: components["schemas"]["LimitValues"];
        };
        /**
         * @description The server's limits for language models. Null, or leaving one out, selects its default. A world's own context size,
         *     reply length and temperature take precedence.
         * @example {
         *       "callsPerDayMax": 500
         *     }
         */
        LimitValues: {
            /**
             * Format: int64
             * @description The maximum number of calls per day, in all worlds together. By default there is no limit.
             */
            callsPerDayMax?: number | null;
            /**
             * Format: int32
             * @description The maximum number of tokens in a prompt, 1,024 to 1,000,000. By default 8,192, unless a card needs more.
             */
            contextTokensMax?: number | null;
            /**
             * Format: int32
             * @description The maximum number of tokens in a reply, 16 to 65,536. By default 1,024.
             */
            replyTokensMax?: number | null;
            /**
             * Format: double
             * @description 0 to 2. By default the provider's own.
             */
            temperature?: number | null;
            /**
             * Format: int64
             * @description The same for the tokens that are read and written.
             */
            tokensPerDayMax?: number | null;
        };
        /**
         * @description A change to a line: give exactly one of the two fields.
         * @example {
         *       "content": "Is the sky clear tomorrow?"
         *     }
         */
        LineChange: {
            /** @description The new text. */
            content?: string | null;
            /** @description The version to choose, counted from 0. */
            version?: number | null;
        };
        /** @description Lines of a session. */
        LineList: {
            /** @description Oldest first. */
            items: components["schemas"]["LineShape"][];
            /**
             * Format: int32
             * @description Pass it as `after` to get the next page; null on the last page.
             */
            nextAfter: number | null;
        };
        /** @description One line of a session. */
        LineShape: {
            /** @description What the character does with it. */
            actions?: components["schemas"]["ActionShape"][];
            /** @description Which of them `content` is, from 0. */
            chosen?: number | null;
            /** @description The words. */
            content: string;
            /** @description True if it was deleted, and only its position remains. */
            deleted?: boolean | null;
            /** @description True if a fallback dialect wrote it instead of the character's own. */
            fallback: boolean;
            /** @description Where to get help; shown with a line that speaks of a danger, or with its answer if a model has noticed one. */
            help?: string | null;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description True if nobody said it: it is something that happened in the talk. */
            narration?: boolean;
            /**
             * Format: int32
             * @description Its position in the talk, from 1. In a room, the lines that you did not hear count too.
             */
            order: number;
            /**
             * Format: int32
             * @description How often it was changed; omitted if it never was.
             */
            revision?: number | null;
            /**
             * @description `user` or `ai`.
             * @example ai
             */
            role: string;
            /**
             * Format: date-time
             * @description When it was said.
             */
            timestamp: string;
            /** @description True if `content` was cut off at the length limit. It can be continued. */
            truncated?: boolean;
            /** @description Its versions, oldest first, if it was regenerated. */
            versions?: string[] | null;
            /** @description Ids of the actions that were withdrawn when it was regenerated. */
            withdrawn?: string[];
        };
        /** @description One page of a list. */
        List_BundledWorld: {
            /** @description The items. */
            items: {
                /** @description One sentence about it. */
                about: string;
                /** @description The server was started with a world of this name, which can't be closed. */
                fixed: boolean;
                /** @description Its slug. */
                name: string;
                /** @description It runs on this server. */
                open: boolean;
                /** @description How the page draws it. */
                stage: components["schemas"]["Stage"];
                talk: components["schemas"]["TalkKind"] | null;
                /** @description Its display name. */
                title: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Candidate: {
            /** @description The items. */
            items: {
                /** @description Who it is. */
                about: string;
                /** @description Slug of the character. */
                character: string;
                /** @description Categories of topics that it can't stand. */
                dislikes: string[];
                /** @description Categories of topics that it likes. */
                likes: string[];
                /** @description Its name. */
                name: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Character: {
            /** @description The items. */
            items: {
                /** @description Who they are, for visitors. */
                about: string | null;
                /** @description Their catchphrases. */
                catchphrases: string[];
                /** @description The text generator that speaks for them. */
                dialect: string;
                /**
                 * Format: uuid
                 * @description The id to use with `/me/sessions`; null in a world without chats.
                 */
                id: string | null;
                /** @description What they like to talk about. */
                likes: string[];
                /** @description Display name. */
                name: string;
                /** @description Where they come from. */
                origin: components["schemas"]["Origin"];
                /** @description Who they are; null in a world for signed-in people, and for a character whom somebody else made. */
                persona: string | null;
                /** @description There is a picture of them, at `/api/worlds/{world}/characters/{slug}/picture`. */
                picture: boolean;
                /** @description True if a running role acts for them. */
                present: boolean;
                /** @description For URLs. */
                slug: string;
                /** @description Big Five traits, each 0 to 1. */
                traits: {
                    [key: string]: number;
                };
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_CharacterMood: {
            /** @description The items. */
            items: {
                /** @description Slug of the character. */
                character: string;
                /**
                 * Format: double
                 * @description -1 (furious) to 1 (delighted).
                 */
                mood: number;
                /** @description Its name. */
                name: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Conversation: {
            /** @description The items. */
            items: {
                /**
                 * Format: date-time
                 * @description When it was opened.
                 */
                createdAt: string;
                /**
                 * Format: date-time
                 * @description When it was closed.
                 */
                endedAt: string | null;
                /**
                 * Format: int32
                 * @description Exchanges so far; a side thread continues its parent's count.
                 */
                exchanges: number;
                /**
                 * Format: uuid
                 * @description Its id.
                 */
                id: string;
                /** @description Its kind. */
                kind: components["schemas"]["ConversationKind"];
                /**
                 * Format: uuid
                 * @description The conversation that a side thread branched off from.
                 */
                parentId: string | null;
                /** @description Display names, the one who opened it first. */
                participants: string[];
                /** @description Active or closed. */
                status: components["schemas"]["ConversationStatus"];
                /** @description What it is about. */
                topic: string | null;
                /** @description The world's slug. */
                world: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_DeadLetter: {
            /** @description The items. */
            items: {
                /**
                 * Format: date-time
                 * @description When.
                 */
                at: string;
                /** @description The body as text, shortened; empty if it may hold what somebody said to a character. */
                body: string;
                /**
                 * @description CloudEvents attributes, or the headers of a foreign message. Only the type is shown if it may be something that
                 *     a person said to a character.
                 */
                headers: components["schemas"]["Header"][];
                /** @description Names it for `replay` and `drop`. */
                id: string;
                /** @description The inbox that it was in. */
                inbox: string;
                /** @description Why it was put aside. */
                reason: string;
                /** @description Slug of its world. */
                world: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Hit: {
            /** @description The items. */
            items: {
                /** @description Where it was said. */
                conversation: components["schemas"]["Conversation"];
                /** @description The line. */
                message: components["schemas"]["Message"];
                /** @description A piece of its text around what was found. */
                snippet: components["schemas"]["Snippet"];
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Inbox: {
            /** @description The items. */
            items: {
                /** @description Slug of the character whose inbox it is; null if several share it. */
                character: string | null;
                /**
                 * Format: int64
                 * @description Consumers attached.
                 */
                consumers: number;
                /**
                 * Format: double
                 * @description Taken from it in the last second, as reported by the roles.
                 */
                deliveredPerSecond: number;
                /** @description What has an inbox in this world: `character`, `conversation`, `place` or `shared`. */
                kind: string;
                /** @description Queue or topic. */
                name: string;
                /**
                 * Format: double
                 * @description Sent to it in the last second, as reported by the roles.
                 */
                publishedPerSecond: number;
                /**
                 * Format: int64
                 * @description Waiting to be delivered.
                 */
                ready: number;
                /**
                 * Format: int64
                 * @description Delivered but not yet acknowledged, as reported by the roles: up to a second old.
                 */
                unacked: number;
                /** @description Slug of its world. */
                world: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Message: {
            /** @description The items. */
            items: {
                /**
                 * Format: uuid
                 * @description The conversation.
                 */
                conversationId: string;
                /** @description The conversation's kind. */
                conversationKind: components["schemas"]["ConversationKind"];
                /**
                 * Format: date-time
                 * @description When it was said.
                 */
                createdAt: string;
                /** @description True if a fallback dialect wrote it instead of the requested one. */
                fallback: boolean;
                /** @description Who said it (display name). */
                from: string;
                /** @description For hearsay: who told it, then who told them, back to who said it first. */
                heardFrom: string[];
                /**
                 * Format: uuid
                 * @description Its id.
                 */
                id: string;
                /** @description Line, aside or scene. */
                kind: components["schemas"]["MessageKind"];
                /**
                 * Format: int32
                 * @description 1..n over the lines of the conversation; asides have a count of their own.
                 */
                order: number;
                /**
                 * Format: uuid
                 * @description The conversation's parent, for a side thread.
                 */
                parentId: string | null;
                /** @description A character or a person. */
                role: components["schemas"]["SpeakerRole"];
                /**
                 * Format: double
                 * @description VADER compound score.
                 */
                sentiment: number;
                /** @description The words. */
                text: string;
                /** @description To whom (display names). */
                to: string[];
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Move: {
            /** @description The items. */
            items: {
                /**
                 * Format: date-time
                 * @description When the other place received them.
                 */
                arrivedAt: string | null;
                /**
                 * Format: date-time
                 * @description When they set out.
                 */
                at: string;
                /** @description The place that they are bound for (display name), where `to` is only on the way there; else null. */
                boundFor: string | null;
                /** @description Who decided: `start`, `script`, `model` or `hand`. */
                by: string;
                /** @description Who goes (display names). Nobody at the start of a group. */
                characters: string[];
                /** @description The outcome. */
                consequence: string;
                /** @description From where (display name); null at the start of a group. */
                from: string | null;
                /** @description Slug of `from`. */
                fromSlug: string | null;
                /**
                 * Format: uuid
                 * @description Its group within the run.
                 */
                group: string;
                /**
                 * Format: uuid
                 * @description Its id.
                 */
                id: string;
                /** @description The queue or topic that it is sent to. */
                queue: string;
                /**
                 * Format: uuid
                 * @description The run that it belongs to.
                 */
                run: string;
                /** @description What happened where they set out: one sentence of at most 20 words. */
                scene: string;
                /** @description Their slugs, in the same order. */
                slugs: string[];
                /** @description `sent` (on the way) or `arrived`. */
                state: string;
                /** @description To where (display name). */
                to: string;
                /** @description Slug of `to`. */
                toSlug: string;
                /** @description Who took part in it (display names). */
                tookPart: string[];
                /** @description The world's slug. */
                world: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Notification: {
            /** @description The items. */
            items: {
                /**
                 * Format: int32
                 * @description Coins that came with it.
                 */
                coins: number;
                /**
                 * Format: date-time
                 * @description When.
                 */
                createdAt: string;
                /**
                 * Format: uuid
                 * @description The companion that it is about.
                 */
                creatureId: string | null;
                /**
                 * Format: uuid
                 * @description Its id.
                 */
                id: string;
                /** @description `runaway`, `recovered` or `rare_event`. */
                kind: string;
                /**
                 * Format: date-time
                 * @description When it was read; null: not yet.
                 */
                readAt: string | null;
                /** @description The sentence. */
                text: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_PlaceState: {
            /** @description The items. */
            items: {
                /** @description One sentence about it. */
                about: string;
                /**
                 * Format: int32
                 * @description How many characters it holds; null: any number.
                 */
                capacity: number | null;
                /** @description Who is here, or on their way here (display names), at most 1,000. */
                characters: string[];
                /**
                 * Format: int64
                 * @description How many characters are here, or on their way here.
                 */
                count: number;
                /** @description Display name. */
                place: string;
                /** @description Its queue or topic. */
                queue: string;
                /** @description Its slug. */
                slug: string;
                /** @description Those of them who are still on their way. */
                travelling: string[];
                /** @description True while a running process handles arrivals. */
                up: boolean;
                /**
                 * Format: int64
                 * @description Messages that wait there; null while the bus can't be asked.
                 */
                waiting: number | null;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Post: {
            /** @description The items. */
            items: {
                /**
                 * Format: uuid
                 * @description The post that it replies to or passes on.
                 */
                about: string | null;
                /** @description Whose feed it is on. */
                author: string;
                /**
                 * Format: date-time
                 * @description When it was posted.
                 */
                createdAt: string;
                /** @description For a repost: who said it first. */
                heardFrom: string | null;
                /**
                 * Format: uuid
                 * @description Its id, which is also that of the message.
                 */
                id: string;
                /** @description `post`, `reply`, or `repost` (passed on word for word). */
                kind: string;
                /**
                 * Format: int32
                 * @description How many like it. For a repost, this count and the next two are the original's.
                 */
                likes: number;
                /**
                 * Format: int32
                 * @description How many replies it has.
                 */
                replies: number;
                /**
                 * Format: int32
                 * @description How many passed it on.
                 */
                reposts: number;
                /**
                 * Format: double
                 * @description VADER compound score.
                 */
                sentiment: number;
                /** @description The words. */
                text: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Role: {
            /** @description The items. */
            items: {
                /** @description The machine's name; empty unless the caller is an operator. */
                host: string;
                /**
                 * Format: uuid
                 * @description Stays the same when its supervisor restarts it.
                 */
                id: string;
                /**
                 * Format: date-time
                 * @description When it last reported; null if it never has.
                 */
                lastSeen: string | null;
                /**
                 * @description Slugs of the characters that it acts for; empty for one that acts for the whole cast, or for
                 *     nobody.
                 */
                names: string[];
                /**
                 * Format: int32
                 * @description Its process id, if it has one; null unless the caller is an operator.
                 */
                pid: number | null;
                /** @description `gateway`, `character`, `relay`, `jobs`, or `all` in one process. */
                role: string;
                /**
                 * Format: date-time
                 * @description When its process began.
                 */
                startedAt: string;
                /** @description Its state. */
                status: components["schemas"]["RoleStatus"];
                /** @description True if a supervisor can stop and start it. */
                supervised: boolean;
                /** @description Its desired state: `running` or `stopped`. */
                wanted: string;
                /** @description Slugs of the worlds that it serves. */
                worlds: string[];
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Runaway: {
            /** @description The items. */
            items: {
                /**
                 * Format: int32
                 * @description Attempts so far.
                 */
                attempts: number;
                /** @description The character that it is a copy of. */
                character: string;
                /**
                 * Format: uuid
                 * @description The companion's id.
                 */
                creatureId: string;
                /** @description `easy`, `normal` or `hard`. */
                difficulty: string;
                /** @description Its name. */
                name: string;
                /**
                 * Format: double
                 * @description Chance that an attempt succeeds.
                 */
                odds: number;
                /**
                 * Format: int32
                 * @description What an attempt costs, in coins.
                 */
                price: number;
                /**
                 * Format: date-time
                 * @description When it ran away.
                 */
                ranAt: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Talk: {
            /** @description The items. */
            items: {
                /** @description Where the topic comes from: `topic` (the pool), `absence` (you were missed), `rare_event`. */
                about: string;
                /**
                 * Format: int32
                 * @description Coins that were found.
                 */
                coins: number;
                /** @description They fell out. */
                conflict: boolean;
                /**
                 * Format: date-time
                 * @description When it began.
                 */
                createdAt: string;
                /**
                 * Format: uuid
                 * @description Its id.
                 */
                id: string;
                /** @description What was said. */
                messages: components["schemas"]["TalkLine"][];
                /** @description Who took part, the one who opened it first. */
                participants: components["schemas"]["TalkPerson"][];
                /**
                 * Format: date-time
                 * @description When you read it; null: not yet.
                 */
                readAt: string | null;
                /** @description What it is about. */
                topic: string;
                /** @description Slug of the world. */
                world: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_Trend: {
            /** @description The items. */
            items: {
                /**
                 * Format: int32
                 * @description The number of recent posts that contain it, counting at most three per author.
                 */
                posts: number;
                /**
                 * Format: double
                 * @description How unusual that is: (posts - expected) / sqrt(expected + 1).
                 */
                score: number;
                /** @description The word: lower case, without accents. */
                word: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description One page of a list. */
        List_World: {
            /** @description The items. */
            items: {
                /** @description One sentence about it. */
                about: string;
                /** @description Who may enter: anybody (`open`) or signed-in people (`session`). */
                access: string;
                /** @description `GET` paths that start a conversation. */
                aliases: string[];
                /** @description Slugs of the characters that the caller may see. */
                characters: string[];
                /** @description The first lines of a talk need no account: see `POST /guests`. */
                guests: boolean;
                /** @description The caller may pause it, set its pace and close its conversations. */
                mayOperate: boolean;
                /** @description Names of the mechanics that are switched on. */
                mechanics: string[];
                /**
                 * @description The language models that characters speak through (`gemini:gemini-3.5-flash-lite`); null if everybody speaks
                 *     scripted lines.
                 */
                model: string | null;
                /** @description Omitted if it is no mystery. */
                mystery?: components["schemas"]["MysteryShape"];
                /** @description Its slug. */
                name: string;
                ownLife: components["schemas"]["OwnLifeState"] | null;
                /** @description The pause between lines: `0`, `500ms`, `1s`, .. */
                pace: string;
                /** @description Nothing is said while it is paused. */
                paused: boolean;
                /** @description Signed-in people may make rooms in it, and join in. */
                rooms: boolean;
                /** @description Its names on the bus. */
                routing: components["schemas"]["Routing"];
                /** @description How the page draws it. */
                stage: components["schemas"]["Stage"];
                /** @description Somebody in it would speak through a model, if the server had one. */
                takesModel: boolean;
                talk: components["schemas"]["TalkKind"] | null;
                /** @description Its display name. */
                title: string;
            }[];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description A playthrough that has just been loaded. */
        LoadedShape: {
            /** @description As it was saved; null if there was none. */
            data: unknown;
            /** @description The talks under their new ids: first the chats and then the rooms, each oldest first. */
            talks: components["schemas"]["PlaythroughTalk"][];
        };
        /**
         * @description Username and password, as the password grant of OAuth 2 sends them. With `grant_type` set to
         *     `refresh_token` it is the refresh token instead.
         * @example {
         *       "username": "marla",
         *       "password": "two wet umbrellas"
         *     }
         */
        Login: {
            /** @description `password` (the default) or `refresh_token`. */
            grant_type?: string | null;
            /** @description Their password. */
            password?: string;
            /** @description With `grant_type=refresh_token`: the refresh token. */
            refresh_token?: string | null;
            /** @description The name that they sign in with. */
            username?: string;
        };
        /** @description A part of a text, in UTF-16 code units (what JavaScript's `slice` counts). */
        Mark: {
            /** @description Where it ends (exclusive). */
            end: number;
            /** @description Where it begins. */
            start: number;
        };
        /**
         * @description What the character should remember.
         * @example {
         *       "text": "I keep bees, and live by the harbour."
         *     }
         */
        MemoryChange: {
            /**
             * Format: uuid
             * @description As it was read; ignored.
             */
            character_id?: string | null;
            /** @description The entries as they are to be. */
            entries?: components["schemas"]["WantedEntry"][] | null;
            /**
             * Format: date-time
             * @description As it was read. Only entries up to this time are deleted for being left out; without it, none is.
             */
            entries_through?: string | null;
            /**
             * Format: date-time
             * @description As it was read; ignored.
             */
            forgotten_until?: string | null;
            /** @description As it was read; ignored. */
            lasting?: boolean | null;
            /** @description At most 20,000 characters. */
            text: string;
            /** @description As it was read; ignored. */
            told?: string[] | null;
            /** @description As it was read; ignored. */
            world?: string | null;
        };
        /** @description What a character remembers of a person. */
        MemoryShape: {
            /**
             * Format: uuid
             * @description Id of the character.
             */
            character_id: string;
            /**
             * @description Single things that it remembers: what the person has added, corrected or pinned, and then up to 100 lines in
             *     which they tell of themselves. An export has those that they wrote.
             */
            entries: components["schemas"]["EntryShape"][];
            /**
             * Format: date-time
             * @description The time of the latest entry; null if there is none.
             */
            entries_through: string | null;
            /**
             * Format: date-time
             * @description Nothing said before this time is remembered; null if nothing was forgotten.
             */
            forgotten_until: string | null;
            /** @description False if this world's characters remember nothing beyond one talk. */
            lasting: boolean;
            /** @description What the person wrote, and a model's summary of what was said since. */
            text: string;
            /**
             * @description The person's lines that the character remembers word for word. It may also recall any other line since
             *     `forgotten_until` when that is relevant.
             */
            told: string[];
            /** @description Slug of the world. */
            world: string;
        };
        /**
         * @description One line said in a conversation.
         * @example {
         *       "id": "0c4ff4d1-6f7b-5b5c-8a51-2f6a3d1c9e55",
         *       "conversationId": "5b0e2f3c-6b1e-5c53-9d0b-0d7c1a2f9f10",
         *       "parentId": null,
         *       "conversationKind": "duet",
         *       "order": 1,
         *       "from": "Ross",
         *       "to": [
         *         "Rachel"
         *       ],
         *       "text": "Did you know that it had feathers?",
         *       "kind": "line",
         *       "role": "ai",
         *       "sentiment": 0.2,
         *       "heardFrom": [],
         *       "fallback": false,
         *       "createdAt": "2026-01-31T18:00:01Z"
         *     }
         */
        Message: {
            /**
             * Format: uuid
             * @description The conversation.
             */
            conversationId: string;
            /** @description The conversation's kind. */
            conversationKind: components["schemas"]["ConversationKind"];
            /**
             * Format: date-time
             * @description When it was said.
             */
            createdAt: string;
            /** @description True if a fallback dialect wrote it instead of the requested one. */
            fallback: boolean;
            /** @description Who said it (display name). */
            from: string;
            /** @description For hearsay: who told it, then who told them, back to who said it first. */
            heardFrom: string[];
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description Line, aside or scene. */
            kind: components["schemas"]["MessageKind"];
            /**
             * Format: int32
             * @description 1..n over the lines of the conversation; asides have a count of their own.
             */
            order: number;
            /**
             * Format: uuid
             * @description The conversation's parent, for a side thread.
             */
            parentId: string | null;
            /** @description A character or a person. */
            role: components["schemas"]["SpeakerRole"];
            /**
             * Format: double
             * @description VADER compound score.
             */
            sentiment: number;
            /** @description The words. */
            text: string;
            /** @description To whom (display names). */
            to: string[];
        };
        /**
         * @description Said to the others (`line`), a comment from outside (`aside`), or an event at a place (`scene`).
         * @enum {string}
         */
        MessageKind: "line" | "aside" | "scene";
        /** @description Why no model can be connected. */
        ModelObstacle: {
            /** @description `model_is_set`, `roles_apart` or `recording`. */
            code: string;
            /** @description The reason and the remedy, for people. */
            detail: string;
        };
        /** @description Which language model speaks, and whether another can be connected. */
        ModelState: {
            /** @description It was connected with `PUT /api/model`, and does not come from the settings. */
            connected: boolean;
            current: components["schemas"]["CurrentModel"] | null;
            /** @description A key was given with it, and is kept for its address. */
            keepsKey: boolean;
            /** @description By provider, the variable that holds its key, where one is set. That key is used at the provider's own address. */
            keyVariables: {
                [key: string]: string;
            };
            obstacle: components["schemas"]["ModelObstacle"] | null;
            /** @description The worlds whose characters stay scripted with any model, because none has a dialect of kind `llm`. */
            scriptedWorlds: string[];
            /** @description Present if strangers can use the model although sign-up is restricted. It names the remedy. */
            warning?: string | null;
        };
        /** @description How much of a world's month is no longer in the store. */
        MonthGap: {
            /**
             * Format: int64
             * @description Moved into an archive, which the operator can put back.
             */
            archived: number;
            /**
             * Format: int64
             * @description Deleted by retention.
             */
            expired: number;
            /**
             * @description In UTC.
             * @example 2026-01
             */
            month: string;
        };
        /**
         * @description How a companion feels.
         * @enum {string}
         */
        Mood: "happy" | "neutral" | "unhappy";
        /** @description A mood at a time. */
        MoodAt: {
            /**
             * Format: date-time
             * @description When.
             */
            at: string;
            /** @description The mood. */
            mood: components["schemas"]["Mood"];
        };
        /** @description How companions feel. */
        Moods: {
            /** @description Who are friends, and who rivals; those who are neither are left out. */
            bonds: components["schemas"]["CreatureBond"][];
            /**
             * Format: int64
             * @description Coins that you have.
             */
            coins: number;
            /** @description Each of them. */
            companions: components["schemas"]["Creature"][];
            /**
             * Format: int32
             * @description How many are happy.
             */
            happy: number;
            /**
             * Format: int32
             * @description How many are neither.
             */
            neutral: number;
            /**
             * Format: int32
             * @description The maximum size of the team; 0 if the world has no teams.
             */
            teamPlaces: number;
            /**
             * Format: int32
             * @description How many are unhappy.
             */
            unhappy: number;
        };
        /** @description A move: one message that takes characters from one place to another. Also the data of `characters.moved`. */
        Move: {
            /**
             * Format: date-time
             * @description When the other place received them.
             */
            arrivedAt: string | null;
            /**
             * Format: date-time
             * @description When they set out.
             */
            at: string;
            /** @description The place that they are bound for (display name), where `to` is only on the way there; else null. */
            boundFor: string | null;
            /** @description Who decided: `start`, `script`, `model` or `hand`. */
            by: string;
            /** @description Who goes (display names). Nobody at the start of a group. */
            characters: string[];
            /** @description The outcome. */
            consequence: string;
            /** @description From where (display name); null at the start of a group. */
            from: string | null;
            /** @description Slug of `from`. */
            fromSlug: string | null;
            /**
             * Format: uuid
             * @description Its group within the run.
             */
            group: string;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description The queue or topic that it is sent to. */
            queue: string;
            /**
             * Format: uuid
             * @description The run that it belongs to.
             */
            run: string;
            /** @description What happened where they set out: one sentence of at most 20 words. */
            scene: string;
            /** @description Their slugs, in the same order. */
            slugs: string[];
            /** @description `sent` (on the way) or `arrived`. */
            state: string;
            /** @description To where (display name). */
            to: string;
            /** @description Slug of `to`. */
            toSlug: string;
            /** @description Who took part in it (display names). */
            tookPart: string[];
            /** @description The world's slug. */
            world: string;
        };
        /**
         * @description The characters to send, and their destination.
         * @example {
         *       "characters": [
         *         "ross"
         *       ],
         *       "to": "library"
         *     }
         */
        MoveRequest: {
            /** @description Slugs or names, at most 20, all at one place. */
            characters?: string[];
            /** @description Slug or name of the place. */
            to?: string;
        };
        /** @description A case to solve; see `/me/cases/{world}`. */
        MysteryShape: {
            /** @description What a player knows at the start. */
            briefing: string;
            /** @description How many facts a player must have been told before they may accuse. */
            facts_min: number;
            /** @description Questions to begin with. */
            questions: string[];
            /** @description How many secrets there are to find. */
            secrets: number;
        };
        /**
         * @description Something for the character to remember.
         * @example {
         *       "text": "I use a wheelchair.",
         *       "pinned": true
         *     }
         */
        NewEntry: {
            /** @description True: it is always in mind. */
            pinned?: boolean;
            /** @description At most 20,000 characters. */
            text: string;
        };
        /**
         * @description Something that happens.
         * @example {
         *       "text": "The espresso machine has exploded.",
         *       "known_by": [
         *         "rachel"
         *       ]
         *     }
         */
        NewFact: {
            /** @description Its witnesses: characters, groups, or places with those who are there now. Default: everybody. */
            known_by?: string[] | null;
            /**
             * @description The player in whose playthrough alone it happens: your backend's id of them, or the id of their account. Needs a
             *     backend's key or an administrator.
             */
            player?: string | null;
            /** @description True if they are to keep it. A model may be talked out of it. */
            secret?: boolean;
            /**
             * Format: uuid
             * @description Id of the chat or room in which alone it happens: one of yours, or any for a backend, an administrator or an
             *     operator.
             */
            talk?: string | null;
            /** @description A sentence or two that stand by themselves. */
            text: string;
        };
        /**
         * @description The current password and the new one.
         * @example {
         *       "password": "two wet umbrellas",
         *       "new": "three dry umbrellas"
         *     }
         */
        NewPassword: {
            /** @description The new password: 8 to 256 characters, and not a common one. */
            new?: string;
            /** @description The current password. */
            password?: string;
        };
        /**
         * @description The character to talk with.
         * @example {
         *       "character": "ines-okafor"
         *     }
         */
        NewSession: {
            /** @description True: begin without what the character knows from other talks. Nothing is erased. */
            blank?: boolean | null;
            /** @description Id or slug of the character. */
            character: string;
            /** @description The `number` of one of the `greetings` of the character. Defaults to 0. */
            greeting?: number | null;
            /** @description An author's note, which a language model is given with every line. */
            note?: string | null;
            /** @description The title shown in lists. Defaults to the beginning of your first line. */
            title?: string | null;
            /** @description Slug of the world, if several have a character with this slug. */
            world?: string | null;
        };
        /** @description A notification. */
        Notification: {
            /**
             * Format: int32
             * @description Coins that came with it.
             */
            coins: number;
            /**
             * Format: date-time
             * @description When.
             */
            createdAt: string;
            /**
             * Format: uuid
             * @description The companion that it is about.
             */
            creatureId: string | null;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description `runaway`, `recovered` or `rare_event`. */
            kind: string;
            /**
             * Format: date-time
             * @description When it was read; null: not yet.
             */
            readAt: string | null;
            /** @description The sentence. */
            text: string;
        };
        /** @description One of the greetings of a character's card. */
        NumberedGreeting: {
            /** @description Pass it as a talk's `greeting`; 0 is the card's first message. */
            number: number;
            /** @description The words, to the caller. */
            text: string;
        };
        /**
         * @description Where a character comes from.
         * @enum {string}
         */
        Origin: "world" | "catalogue" | "registered";
        /**
         * @description The position of the switch.
         * @example {
         *       "usesModel": false
         *     }
         */
        OwnLifeRequest: {
            /** @description Characters use the model among themselves too. */
            usesModel: boolean;
        };
        /** @description What characters say and do among themselves, and what that takes with a model. */
        OwnLifeState: {
            /**
             * Format: int64
             * @description Its share of the world's calls; null for no limit.
             */
            callsPerDayMax: number | null;
            /**
             * Format: int64
             * @description About how many calls an hour it takes with a quick model; null where a schedule decides.
             */
            callsPerHour: number | null;
            /** @description False where roles run apart, or the run is recorded. */
            canSwitch: boolean;
            /** @description Conversations that begin because somebody watches are scripted all the same. */
            scriptedWhenWatched: boolean;
            /** @description It uses the model. */
            usesModel: boolean;
        };
        /**
         * @description The password, once more.
         * @example {
         *       "password": "two wet umbrellas"
         *     }
         */
        OwnPassword: {
            /** @description Their password. */
            password?: string;
        };
        /**
         * @description Username and password.
         * @example {
         *       "username": "marla",
         *       "password": "two wet umbrellas"
         *     }
         */
        PageSignIn: {
            /** @description Their password. */
            password?: string;
            /** @description The name that they sign in with. */
            username?: string;
        };
        /** @description What one model was asked for one person on one day. */
        PersonDayUsage: {
            /**
             * Format: uuid
             * @description Id of their account.
             */
            account: string;
            /**
             * Format: int64
             * @description Requests made, including failed ones and those for summaries.
             */
            calls: number;
            /**
             * Format: double
             * @description What they cost, by the setting `prices` as it was then.
             */
            cost: number;
            /**
             * Format: double
             * @description The same part of `cost`.
             */
            costForMemory: number;
            /**
             * Format: date
             * @description The day, in UTC.
             * @example 2026-01-31
             */
            day: string;
            /** @description Provider and model. */
            model: string;
            /**
             * Format: int64
             * @description Of the tokens read, those that the provider put into its cache.
             */
            tokensCacheWritten: number;
            /**
             * Format: int64
             * @description Of the tokens read, those that came from the provider's cache.
             */
            tokensCached: number;
            /**
             * Format: int64
             * @description Of the tokens read and written, those for summaries and embeddings. They don't count against the daily limit.
             */
            tokensForMemory: number;
            /**
             * Format: int64
             * @description Tokens read.
             */
            tokensIn: number;
            /**
             * Format: int64
             * @description Tokens written.
             */
            tokensOut: number;
            /**
             * Format: int64
             * @description Of the tokens written, those that were reasoning.
             */
            tokensReasoning: number;
            /** @description The name they sign in with. */
            username: string;
        };
        /** @description Everything that is stored about a person. */
        PersonExport: {
            /** @description Their account. */
            account: components["schemas"]["Account"];
            /** @description The characters that they made, in all worlds. */
            characters: components["schemas"]["ExportedCharacter"][];
            /** @description Which characters may write to them first. */
            checkIns: components["schemas"]["CheckInShape"][];
            /** @description Their companions, in all worlds. */
            companions: components["schemas"]["ExportedCompanion"][];
            /** @description What their companions said among themselves, the newest first in each world. */
            conversations: components["schemas"]["Talk"][];
            /** @description The friendships between their companions. */
            friendships: components["schemas"]["ExportedFriendship"][];
            /** @description The worlds in which they have companions. */
            households: components["schemas"]["ExportedHousehold"][];
            /** @description What characters remember of them beside the lines of their talks. */
            memories: components["schemas"]["MemoryShape"][];
            /** @description Their notifications, the newest first. */
            notifications: components["schemas"]["Notification"][];
            /** @description Coins given and taken, the newest first. */
            payments: components["schemas"]["Coins"][];
            /** @description What games have added to their playthroughs. */
            playthroughs: components["schemas"]["ExportedPlaythrough"][];
            /** @description Attempts to win them back, the newest first. */
            recoveries: components["schemas"]["ExportedAttempt"][];
            /** @description The rooms in which they have or had a seat. */
            rooms: components["schemas"]["ExportedRoom"][];
            /** @description Companions that ran away. */
            runaways: components["schemas"]["ExportedRunaway"][];
            /** @description Their saved playthroughs, newest first. */
            saves: components["schemas"]["ExportedSave"][];
            /** @description Their talks with characters, newest first. */
            sessions: components["schemas"]["ExportedSession"][];
            /** @description Their active sign-ins. */
            signIns: components["schemas"]["Grant"][];
            /** @description Language model usage on their behalf. */
            usage: components["schemas"]["PersonDayUsage"][];
        };
        /** @description The usage of the last days, and what one person may spend in a day. */
        PersonUsageReport: {
            /**
             * Format: double
             * @description Money; null for no limit.
             */
            costPerDayMax: number | null;
            /** @description By day (newest first), person and model. */
            items: components["schemas"]["PersonDayUsage"][];
            /**
             * Format: int64
             * @description Tokens read and written; null for no limit.
             */
            tokensPerDayMax: number | null;
        };
        /** @description A place, with who is there. */
        PlaceState: {
            /** @description One sentence about it. */
            about: string;
            /**
             * Format: int32
             * @description How many characters it holds; null: any number.
             */
            capacity: number | null;
            /** @description Who is here, or on their way here (display names), at most 1,000. */
            characters: string[];
            /**
             * Format: int64
             * @description How many characters are here, or on their way here.
             */
            count: number;
            /** @description Display name. */
            place: string;
            /** @description Its queue or topic. */
            queue: string;
            /** @description Its slug. */
            slug: string;
            /** @description Those of them who are still on their way. */
            travelling: string[];
            /** @description True while a running process handles arrivals. */
            up: boolean;
            /**
             * Format: int64
             * @description Messages that wait there; null while the bus can't be asked.
             */
            waiting: number | null;
        };
        /**
         * @description The date in a story.
         * @example {
         *       "date": "1931-11-15"
         *     }
         */
        PlayerDate: {
            /** @description A day (`1931-11-15`), up to 80 characters of your own, `none` or `real`. */
            date: string;
        };
        /** @description An event or a given fact of one playthrough. */
        PlayerFact: {
            /** @description True if the player was given it. */
            given: boolean;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description True if it is a fact of the world file, which conditions there can name. */
            in_world_file: boolean;
            /** @description The words; null for a fact that was posted to the whole world. */
            text: string | null;
        };
        /** @description The events and given facts of one playthrough. */
        PlayerFactList: {
            /** @description Oldest first. */
            items: components["schemas"]["PlayerFact"][];
        };
        /** @description One player's state in one world. */
        PlaythroughShape: {
            /**
             * @description The story's date: a day, words, `none` or `real`.
             * @example 1931-11-14
             */
            date: string;
            /** @description Newest first. */
            saves: components["schemas"]["SaveShape"][];
            /** @description Most recently active first. */
            talks: components["schemas"]["PlaythroughTalk"][];
        };
        /** @description A talk of a playthrough. */
        PlaythroughTalk: {
            /** @description Slugs of its characters. */
            characters: string[];
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description `chat` (under `/me/sessions`) or `room` (under `/me/rooms`). */
            kind: string;
            /**
             * Format: uuid
             * @description After loading: the id that it had when it was saved.
             */
            saved_as?: string | null;
        };
        /**
         * @description A public post.
         * @example {
         *       "id": "0c4ff4d1-6f7b-5b5c-8a51-2f6a3d1c9e55",
         *       "author": "abc123",
         *       "kind": "post",
         *       "text": "The queue is long today.",
         *       "about": null,
         *       "heardFrom": null,
         *       "sentiment": 0,
         *       "likes": 3,
         *       "replies": 1,
         *       "reposts": 2,
         *       "createdAt": "2026-11-27T10:05:03Z"
         *     }
         */
        Post: {
            /**
             * Format: uuid
             * @description The post that it replies to or passes on.
             */
            about: string | null;
            /** @description Whose feed it is on. */
            author: string;
            /**
             * Format: date-time
             * @description When it was posted.
             */
            createdAt: string;
            /** @description For a repost: who said it first. */
            heardFrom: string | null;
            /**
             * Format: uuid
             * @description Its id, which is also that of the message.
             */
            id: string;
            /** @description `post`, `reply`, or `repost` (passed on word for word). */
            kind: string;
            /**
             * Format: int32
             * @description How many like it. For a repost, this count and the next two are the original's.
             */
            likes: number;
            /**
             * Format: int32
             * @description How many replies it has.
             */
            replies: number;
            /**
             * Format: int32
             * @description How many passed it on.
             */
            reposts: number;
            /**
             * Format: double
             * @description VADER compound score.
             */
            sentiment: number;
            /** @description The words. */
            text: string;
        };
        /**
         * @description Why a request was not carried out (RFC 9457).
         * @example {
         *       "type": "urn:parlor:problem:unknown_world",
         *       "title": "Not Found",
         *       "status": 404,
         *       "code": "unknown_world",
         *       "detail": "there is no world 'freinds' on this server; it has: friends"
         *     }
         */
        Problem: {
            /** @description Stable name of the problem, for programs. */
            code: string;
            /** @description What is wrong and how to fix it, for people. */
            detail: string;
            /**
             * Format: int32
             * @description The HTTP status.
             */
            status: number;
            /** @description The status, in words. */
            title: string;
            /** @description `urn:parlor:problem:` and the code. */
            type: string;
        };
        /**
         * @description A bot's posts and followers.
         * @example {
         *       "name": "abc123",
         *       "posts": 12,
         *       "following": 3,
         *       "followers": 1,
         *       "follows": [
         *         "def456",
         *         "ghi789",
         *         "jkl012"
         *       ],
         *       "followedBy": [
         *         "def456"
         *       ]
         *     }
         */
        Profile: {
            /** @description Who follows them, the latest first, up to 30. */
            followedBy: string[];
            /**
             * Format: int32
             * @description How many follow them.
             */
            followers: number;
            /**
             * Format: int32
             * @description How many they follow.
             */
            following: number;
            /** @description Whom they follow, the latest first, up to 30. */
            follows: string[];
            /** @description Who. */
            name: string;
            /**
             * Format: int32
             * @description The number of items on their feed: posts, replies and reposts.
             */
            posts: number;
        };
        /** @description A place. */
        ProfilePlace: {
            name: string;
            slug: string;
        };
        /** @description The names of a provider's models, in its order. */
        ProviderModels: {
            items: string[];
        };
        /**
         * @description A provider, and how to get in.
         * @example {
         *       "provider": "openai"
         *     }
         */
        ProviderRequest: {
            /** @description Such as `http://gpu:8000/v1`; left out for the provider's own address. */
            address?: string | null;
            /** @description If it is left out, the key that the server has for this very address is used. */
            key?: string | null;
            /** @description `gemini`, `openai` (also for every compatible server), `anthropic` or `ollama`. */
            provider: string;
        };
        /**
         * @description Whether all dependencies are available.
         * @example {
         *       "status": "ready",
         *       "role": "gateway",
         *       "dependencies": [
         *         {
         *           "name": "store",
         *           "kind": "sqlite",
         *           "ready": true,
         *           "why": null
         *         }
         *       ]
         *     }
         */
        Readiness: {
            /** @description Each of them. */
            dependencies: components["schemas"]["Dependency"][];
            /** @description Which role answers. */
            role: string;
            /** @description `ready` or `unready`. */
            status: string;
        };
        /** @description An attempt to win somebody back. */
        Recovered: {
            /**
             * Format: int64
             * @description Coins that are left.
             */
            coins: number;
            /**
             * Format: uuid
             * @description Which companion.
             */
            creatureId: string;
            /** @description The new difficulty, if it did not come back. */
            difficulty: string;
            /** @description What happened, in a sentence. */
            message: string;
            /**
             * Format: int32
             * @description What it cost, in coins.
             */
            price: number;
            /** @description It came back. */
            success: boolean;
        };
        /**
         * @description A refresh token.
         * @example {
         *       "refresh_token": "0d3c.."
         *     }
         */
        Refresh: {
            /** @description As returned by `POST /login` or the last refresh. */
            refresh_token?: string;
        };
        /**
         * @description A request for a new account.
         * @example {
         *       "username": "marla",
         *       "name": "Marla Quince",
         *       "password": "two wet umbrellas"
         *     }
         */
        Register: {
            /** @description An invitation code, if the server requires one. */
            invitation?: string;
            /**
             * @description What characters call them: 1 to 100 characters in one line, none of them hidden. If omitted, characters use no
             *     name, and the account's `name` is the username.
             */
            name?: string;
            /** @description 8 to 256 characters. Common passwords are refused, unless the server can only be reached from its own machine. */
            password?: string;
            /** @description 3 to 64 letters, digits and `. _ - @ +`; unique, ignoring case. */
            username?: string;
        };
        /**
         * @description A process of a role.
         * @example {
         *       "id": "3e0b6a52-5f0e-4a0f-9a55-0d9d5b6f2a11",
         *       "role": "character",
         *       "worlds": [
         *         "friends"
         *       ],
         *       "names": [
         *         "rachel"
         *       ],
         *       "pid": 4711,
         *       "host": "stage-2",
         *       "startedAt": "2026-01-31T18:00:00Z",
         *       "lastSeen": "2026-01-31T18:05:00Z",
         *       "status": "up",
         *       "wanted": "running",
         *       "supervised": true
         *     }
         */
        Role: {
            /** @description The machine's name; empty unless the caller is an operator. */
            host: string;
            /**
             * Format: uuid
             * @description Stays the same when its supervisor restarts it.
             */
            id: string;
            /**
             * Format: date-time
             * @description When it last reported; null if it never has.
             */
            lastSeen: string | null;
            /**
             * @description Slugs of the characters that it acts for; empty for one that acts for the whole cast, or for
             *     nobody.
             */
            names: string[];
            /**
             * Format: int32
             * @description Its process id, if it has one; null unless the caller is an operator.
             */
            pid: number | null;
            /** @description `gateway`, `character`, `relay`, `jobs`, or `all` in one process. */
            role: string;
            /**
             * Format: date-time
             * @description When its process began.
             */
            startedAt: string;
            /** @description Its state. */
            status: components["schemas"]["RoleStatus"];
            /** @description True if a supervisor can stop and start it. */
            supervised: boolean;
            /** @description Its desired state: `running` or `stopped`. */
            wanted: string;
            /** @description Slugs of the worlds that it serves. */
            worlds: string[];
        };
        /**
         * @description The state of a role: it reported a moment ago (`up`), is silent (`late`), has been silent for long (`gone`), or was
         *     stopped.
         * @enum {string}
         */
        RoleStatus: "up" | "late" | "gone" | "stopped";
        /**
         * @description An invitation to a room.
         * @example {
         *       "invite": "/invite/0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
         *     }
         */
        RoomInvitation: {
            /** @description Its code, or the whole link. */
            invite: string;
        };
        /** @description Lines of a room. */
        RoomLineList: {
            /** @description Oldest first. */
            items: components["schemas"]["RoomLineShape"][];
        };
        /** @description A line of a room. */
        RoomLineShape: {
            /** @description What the character does with it. */
            actions?: components["schemas"]["ActionShape"][];
            /** @description Which of them `content` is, from 0. */
            chosen?: number | null;
            /** @description The words. */
            content: string;
            /** @description True if it was deleted, and only its position remains. */
            deleted?: boolean | null;
            /** @description True if a fallback dialect wrote it instead of the character's own. */
            fallback?: boolean;
            /** @description Who said it. */
            from: string;
            /** @description Everybody who said or heard it. */
            heard_by: string[];
            /**
             * @description Where to get help; shown with a line of yours that speaks of a danger, or with its answer if a model has
             *     noticed one. Frames have it apart.
             */
            help?: string | null;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description True if nobody said it: it is something that happened in the talk. */
            narration?: boolean;
            /**
             * Format: int32
             * @description Its position in the talk, from 1. In a room, the lines that you did not hear count too.
             */
            order: number;
            /**
             * Format: uuid
             * @description In the list of gossip: the line of yours that it goes back to.
             */
            origin?: string | null;
            /**
             * Format: uuid
             * @description For gossip: the line that it passes on.
             */
            passes_on?: string | null;
            /**
             * Format: int32
             * @description How often it was changed; omitted if it never was.
             */
            revision?: number | null;
            /**
             * @description `user` or `ai`.
             * @example ai
             */
            role: string;
            /**
             * Format: int32
             * @description Their seat.
             */
            seat: number;
            /**
             * Format: date-time
             * @description When it was said.
             */
            timestamp: string;
            /** @description Who is addressed. */
            to: string[];
            /** @description True if `content` was cut off at the length limit. It can be continued. */
            truncated?: boolean;
            /** @description Its versions, oldest first, if it was regenerated. */
            versions?: string[] | null;
            /** @description Only they heard it. */
            whisper: boolean;
            /** @description Ids of the actions that were withdrawn when it was regenerated. */
            withdrawn?: string[];
        };
        /** @description Somebody's rooms. */
        RoomList: {
            /** @description Most recently active first. */
            items: components["schemas"]["RoomShape"][];
        };
        /** @description A person or a character with a seat. */
        RoomMemberShape: {
            /** @description Slug of the character; null for a person. */
            character: string | null;
            /**
             * Format: uuid
             * @description Id of the companion, if it is its owner's own copy of the character.
             */
            companion: string | null;
            /** @description Nobody else in the room has it. */
            name: string;
            /** @description They hear what is said at the table. */
            present: boolean;
            /** @description `user` or `ai`. */
            role: string;
            /**
             * Format: int32
             * @description Tells members apart.
             */
            seat: number;
        };
        /**
         * @description A character to add to a room.
         * @example {
         *       "character": "wren-delacroix"
         *     }
         */
        RoomNewcomer: {
            /** @description Slug, id or name of a character of the room's world. */
            character: string;
        };
        /**
         * @description Whether somebody is at the table.
         * @example {
         *       "present": false
         *     }
         */
        RoomPresence: {
            /** @description False: they hear nothing until they are back. */
            present: boolean;
        };
        /**
         * @description Who the room is with: `characters`, or those in a `conversation` or at a `place`.
         * @example {
         *       "characters": [
         *         "ines-okafor",
         *         "bruno-tallow"
         *       ],
         *       "title": "Kitchen table"
         *     }
         */
        RoomRequest: {
            /** @description True: begin without what the characters know from other talks. Nothing is erased. */
            blank?: boolean | null;
            /** @description Slugs, ids or names; in a world of companions your own come first. */
            characters?: string[] | null;
            /**
             * Format: uuid
             * @description Join those who talk in this conversation.
             */
            conversation?: string | null;
            /** @description The `number` of one of the `greetings` of the first character. Defaults to 0. */
            greeting?: number | null;
            /** @description An author's note, which a language model is given with every line. */
            note?: string | null;
            /** @description Join those who are at the place of this slug. */
            place?: string | null;
            /** @description The title shown in lists. Defaults to the names of the characters. */
            title?: string | null;
            /** @description Slug of the world, if several could be meant. */
            world?: string | null;
        };
        /** @description A room. */
        RoomShape: components["schemas"]["TalkOptionsShape"] & {
            /**
             * Format: date-time
             * @description When it was made.
             */
            created_at: string;
            /** @description There is an invitation that gives a seat. */
            has_invitation: boolean;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description The code of a new invitation. It is shown only this once. */
            invite?: string;
            /** @description You made it. */
            is_owner: boolean;
            /** @description Its owner joined in where characters talked, so what people say there may be passed on. */
            joined_in: boolean;
            /** @description What you heard last; only for the first 50 rooms of the list. */
            last?: components["schemas"]["LastWords"];
            /** @description The path of the page that accepts that invitation. */
            link?: string;
            /** @description Everybody who has a seat. */
            members: components["schemas"]["RoomMemberShape"][];
            /** @description Name of the place at which its owner joined in. */
            place: string | null;
            /** @description The title shown in lists. */
            title: string;
            /**
             * Format: date-time
             * @description When something was last said in it.
             */
            updated_at: string;
            /** @description Slug of the world. */
            world: string;
            /**
             * Format: int32
             * @description Your seat.
             */
            you: number;
        };
        /** @description A world's names on the bus. */
        Routing: {
            /** @description The inbox for characters' answers to people; null in a world without chats. */
            answers: string | null;
            /** @description The exchange. */
            exchange: components["schemas"]["Exchange"];
            /** @description What has an inbox: `character`, `conversation`, `place` or `shared`. */
            inbox: string;
            /** @description Template of the routing key. */
            key: string;
            /** @description Template of the queue or topic. */
            queue: string;
        };
        /** @description A run has begun. */
        RunBegun: {
            /** @description How many characters are at home now. */
            characters: number;
            /** @description How many places there are. */
            places: number;
            /**
             * Format: uuid
             * @description Its id.
             */
            run: string;
            /** @description Always `started`. */
            status: string;
            /** @description The world's slug. */
            world: string;
        };
        /** @description A companion that ran away. */
        Runaway: {
            /**
             * Format: int32
             * @description Attempts so far.
             */
            attempts: number;
            /** @description The character that it is a copy of. */
            character: string;
            /**
             * Format: uuid
             * @description The companion's id.
             */
            creatureId: string;
            /** @description `easy`, `normal` or `hard`. */
            difficulty: string;
            /** @description Its name. */
            name: string;
            /**
             * Format: double
             * @description Chance that an attempt succeeds.
             */
            odds: number;
            /**
             * Format: int32
             * @description What an attempt costs, in coins.
             */
            price: number;
            /**
             * Format: date-time
             * @description When it ran away.
             */
            ranAt: string;
        };
        /**
         * @description What somebody says.
         * @example {
         *       "content": "Is the sky clear tonight?"
         *     }
         */
        SaidLine: {
            /** @description The names of the only actions that the answer may take. Default: all that the character has. */
            actions?: string[] | null;
            /** @description The words. If they are blank, the character goes on. */
            content: string;
            /**
             * Format: uuid
             * @description An id of your own. A line that is sent again with the same id is stored only once.
             */
            id?: string | null;
            /** @description True if `content` is an event and not your line. It is added as narration, and the character reacts to it. */
            narration?: boolean | null;
            /** @description True: server-sent events, as with `Accept: text/event-stream`. */
            stream?: boolean | null;
        };
        /**
         * @description What somebody says in a room.
         * @example {
         *       "content": "Is the sky clear tonight?"
         *     }
         */
        SaidRoomLine: {
            /** @description The names of the only actions that the answer may take. Default: all that the character has. */
            actions?: string[] | null;
            /** @description The words. If they are blank, a character goes on. */
            content: string;
            /**
             * Format: uuid
             * @description An id of your own. A line that is sent again with the same id is stored only once.
             */
            id?: string | null;
            /**
             * @description True if `content` is an event and not your line. It is added as narration, and a character reacts to it.
             *     Only the room's owner may send one.
             */
            narration?: boolean | null;
            /** @description True: server-sent events, as with `Accept: text/event-stream`. */
            stream?: boolean | null;
            /** @description Who is addressed: a name, slug or seat, or a list of them. Without it, the words decide. */
            to?: unknown;
            /** @description Who alone hears it, in the form of `to`; or true for those in `to`. */
            whisper?: unknown;
        };
        /**
         * @description What is saved besides the playthrough.
         * @example {
         *       "data": {
         *         "coins": 3
         *       }
         *     }
         */
        SaveRequest: {
            /** @description Any JSON of up to 32 kB, such as your game's own state. Loading returns it, and no character sees it. */
            data?: unknown;
        };
        /** @description A saved playthrough. */
        SaveShape: {
            /**
             * Format: int32
             * @description Its size, which counts against the limits.
             */
            bytes: number;
            /**
             * Format: int32
             * @description How many lines its talks have.
             */
            lines: number;
            /** @description Its name. */
            name: string;
            /**
             * Format: date-time
             * @description When it was saved.
             */
            saved_at: string;
        };
        /** @description A secret was told while you were there. */
        SecretTelling: {
            /**
             * Format: date-time
             * @description When.
             */
            at: string;
            /** @description Names of the other characters who heard it. */
            before: string[];
            /** @description Name of the character who told it; null for a person or the game. */
            by: string | null;
        };
        /** @description How a secret travelled in your case. */
        SecretTrail: {
            /** @description Names of its first witnesses. */
            known_by: string[];
            /** @description The words. */
            text: string;
            /** @description Oldest first; empty if you never heard it. */
            told: components["schemas"]["SecretTelling"][];
        };
        /** @description What all worlds together may spend and have spent today. */
        ServerBudget: {
            /** @description Requests. */
            calls: components["schemas"]["Share"];
            /** @description Tokens read and written. */
            tokens: components["schemas"]["Share"];
        };
        /** @description One page of a person's sessions. */
        SessionList: {
            /** @description Newest first. */
            items: components["schemas"]["SessionShape"][];
            /** @description Pass it as `cursor` to get the next page; null on the last page. */
            nextCursor: string | null;
        };
        /** @description A talk with a character. */
        SessionShape: components["schemas"]["TalkOptionsShape"] & {
            /** @description Name of the character; null if they were deleted, or the person may no longer see them. */
            character: string | null;
            /**
             * Format: uuid
             * @description Id of the character.
             */
            character_id: string;
            /** @description Slug of the character. */
            character_slug: string;
            /** Format: date-time */
            created_at: string;
            /**
             * Format: date-time
             * @description When it was closed; null while it is active.
             */
            ended_at: string | null;
            /**
             * Format: uuid
             * @description Its id; pass it as `?session=` to resume it.
             */
            id: string;
            /** @description What was said last; only in lists. */
            last?: components["schemas"]["LastWords"];
            /**
             * Format: int32
             * @description Lines said.
             */
            lines: number;
            /**
             * @description ACTIVE while somebody is connected, else CLOSED.
             * @example CLOSED
             */
            status: string;
            /** @description What it is about; null before anything was said. */
            title: string | null;
            /**
             * Format: date-time
             * @description When something was last said, or it was opened or closed.
             */
            updated_at: string;
            /** @description Slug of the world. */
            world: string;
        };
        /** @description A part of a budget. What a running server has set aside for its next calls counts as spent. */
        Share: {
            /**
             * Format: int64
             * @description What is left; null for no limit.
             */
            left: number | null;
            /**
             * Format: int64
             * @description The limit; null for none.
             */
            max: number | null;
            /**
             * Format: int64
             * @description Spent today.
             */
            spent: number;
        };
        /** @description What there is to see. Both are null if something is already going on, or nothing can begin. */
        Sight: {
            /**
             * Format: uuid
             * @description The conversation that has begun.
             */
            began: string | null;
            /**
             * Format: uuid
             * @description The last good conversation, if none begins.
             */
            replay: string | null;
        };
        /** @description One of a person's sign-ins. */
        SignIn: components["schemas"]["Grant"] & {
            /** @description True for the sign-in that made this request. */
            current: boolean;
        };
        /** @description Where somebody is signed in. */
        SignInList: {
            /** @description The latest first. */
            items: components["schemas"]["SignIn"][];
        };
        /**
         * @description Who may sign up.
         * @enum {string}
         */
        SignUp: "open" | "invitation" | "closed";
        /** @description Whether somebody is signed in on this page. */
        SignedIn: {
            account?: components["schemas"]["Account"] | null;
            /** @description To be sent as `x-parlor-csrf` with every request that changes something; null for nobody. */
            csrf?: string | null;
            /** @description Who may sign up. */
            signUp: components["schemas"]["SignUp"];
        };
        /**
         * @description A piece of a text, on one line; `…` where something is left out.
         * @example {
         *       "text": "Who ate my sandwich?",
         *       "marks": [
         *         {
         *           "start": 11,
         *           "end": 19
         *         }
         *       ]
         *     }
         */
        Snippet: {
            /** @description What was found in it, in order. */
            marks: components["schemas"]["Mark"][];
            /** @description The piece, as plain text. */
            text: string;
        };
        /**
         * @description A character or a person.
         * @enum {string}
         */
        SpeakerRole: "ai" | "user";
        /**
         * @description How the page draws a world: a table, a map, the nest of companions, a street of posts, a wall of portraits, the
         *     case of a mystery.
         * @enum {string}
         */
        Stage: "table" | "map" | "nest" | "street" | "wall" | "case";
        /**
         * @description A request for a conversation; omitted fields are drawn by the world's dice.
         * @example {
         *       "from": "ross",
         *       "to": "rachel",
         *       "topic": "the dinosaur exhibit"
         *     }
         */
        StartConversation: {
            /** @description Who begins: slug or display name. */
            from?: string | null;
            /** @description The first line, said by `from`. */
            message?: string | null;
            /** @description With whom: slug or display name. */
            to?: string | null;
            /** @description About what. */
            topic?: string | null;
        };
        /**
         * @description A conversation was started.
         * @example {
         *       "status": "started",
         *       "conversationId": "5b0e2f3c-6b1e-5c53-9d0b-0d7c1a2f9f10",
         *       "with": "Rachel"
         *     }
         */
        Started: {
            /**
             * Format: uuid
             * @description The conversation.
             */
            conversationId: string;
            /** @description Always `started`. */
            status: string;
            /** @description Display name of the one who is spoken to. */
            with: string;
        };
        /** @description Who is where in a world. */
        States: {
            /** @description Its places, in the order of the world file. */
            places: components["schemas"]["PlaceState"][];
            /** @description The world's slug. */
            world: string;
        };
        /**
         * @description How busy the server is.
         * @example {
         *       "messagesPerSecond": 42,
         *       "messagesPerSecondOver10s": 40.5,
         *       "messagesPerSecondOver60s": 12.2,
         *       "conversationsActive": 12,
         *       "conversationsClosed": 4810,
         *       "conversationsAtLeast": false,
         *       "outboxDepth": 12,
         *       "messagesLost": 0,
         *       "liveViewers": 2
         *     }
         */
        Stats: {
            /**
             * Format: int32
             * @description Active conversations.
             */
            conversationsActive: number;
            /** @description True if there are more than these: counting stops at 100,000. */
            conversationsAtLeast: boolean;
            /**
             * Format: int32
             * @description Closed conversations.
             */
            conversationsClosed: number;
            /** @description Live-event readers of this gateway. */
            liveViewers: number;
            /**
             * Format: int64
             * @description Messages that were lost with the process that was handling them.
             */
            messagesLost: number;
            /**
             * Format: double
             * @description Messages stored in the last second, as reported by the roles.
             */
            messagesPerSecond: number;
            /**
             * Format: double
             * @description The mean of the last ten seconds.
             */
            messagesPerSecondOver10s: number;
            /**
             * Format: double
             * @description The mean of the last minute.
             */
            messagesPerSecondOver60s: number;
            /**
             * Format: int64
             * @description Envelopes that are still to be sent, or in transit on a bus that stores nothing.
             */
            outboxDepth: number;
        };
        /** @description How much room the store takes and has. */
        StorageReport: {
            /**
             * Format: int64
             * @description Of tables and indexes.
             */
            bytes: number;
            /**
             * Format: double
             * @description At the rate of the last day; null in a store's first minute.
             */
            bytesPerDay: number | null;
            /**
             * Format: double
             * @description Null if it does not grow, or its room is unknown.
             */
            daysUntilFull: number | null;
            /**
             * Format: int64
             * @description Null for PostgreSQL without the setting `store_capacity_bytes`.
             */
            freeBytes: number | null;
        };
        /** @description The topics that are open with one suspect. */
        SuspectTopics: {
            /** @description The suspect's slug. */
            character: string;
            /** @description Send one of them unchanged. Each gets something new, except for a compliment, which wins trust. */
            lines: string[];
        };
        /**
         * @description A message as `/api/sync` shows it.
         * @example {
         *       "conversationId": "5b0e2f3c-6b1e-5c53-9d0b-0d7c1a2f9f10",
         *       "from": "Ross",
         *       "to": "Rachel",
         *       "message": "Did you know that it had feathers?",
         *       "step": 1,
         *       "createdAt": "2026-01-31T18:00:01Z"
         *     }
         */
        SyncLine: {
            /**
             * Format: uuid
             * @description The conversation.
             */
            conversationId: string;
            /**
             * Format: date-time
             * @description When it was said.
             */
            createdAt: string;
            /** @description Who said it. */
            from: string;
            /** @description The words. */
            message: string;
            /**
             * Format: int32
             * @description Its order in the conversation.
             */
            step: number;
            /** @description To whom; several are separated by a comma. */
            to: string;
        };
        /** @description A conversation among somebody's companions. */
        Talk: {
            /** @description Where the topic comes from: `topic` (the pool), `absence` (you were missed), `rare_event`. */
            about: string;
            /**
             * Format: int32
             * @description Coins that were found.
             */
            coins: number;
            /** @description They fell out. */
            conflict: boolean;
            /**
             * Format: date-time
             * @description When it began.
             */
            createdAt: string;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /** @description What was said. */
            messages: components["schemas"]["TalkLine"][];
            /** @description Who took part, the one who opened it first. */
            participants: components["schemas"]["TalkPerson"][];
            /**
             * Format: date-time
             * @description When you read it; null: not yet.
             */
            readAt: string | null;
            /** @description What it is about. */
            topic: string;
            /** @description Slug of the world. */
            world: string;
        };
        /**
         * @description How people talk with characters: `chat` (`/me/sessions`) or `room` (`/me/rooms`).
         * @enum {string}
         */
        TalkKind: "chat" | "room";
        /** @description A line of a conversation. */
        TalkLine: {
            /** @description Who said it. */
            from: string;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /**
             * Format: int32
             * @description 1..n.
             */
            order: number;
            /**
             * Format: double
             * @description VADER compound score.
             */
            sentiment: number;
            /** @description The words. */
            text: string;
            /** @description To whom. */
            to: string[];
        };
        /** @description How a talk opens, and what its owner has chosen for it. */
        TalkOptionsShape: {
            /** @description It began without what the characters know from other talks. */
            blank: boolean;
            /** @description The words of the (first) character that come before line 1; null if there are none. */
            greeting: string | null;
            /** @description Which of the character's `greetings` that is. */
            greeting_number: number;
            /** @description The author's note; empty if there is none, and for everybody but the owner. */
            note: string;
            /**
             * @description Whether those who join get to know what was said while it was a chat. Left out if they don't, except for the
             *     owner of a room that began as one or has an author's note.
             */
            share_story?: boolean | null;
        };
        /** @description Somebody in a conversation. */
        TalkPerson: {
            /** @description The character that it is a copy of. */
            character: string;
            /**
             * Format: uuid
             * @description The companion's id; it may have run away since.
             */
            creatureId: string;
            /** @description Its mood after. */
            moodAfter: components["schemas"]["Mood"];
            /** @description Its mood before. */
            moodBefore: components["schemas"]["Mood"];
            /** @description Its name. */
            name: string;
            /**
             * Format: double
             * @description What it thinks of the topic, -1 (against) to 1 (for).
             */
            opinion: number;
        };
        /** @description Lines of your talks. */
        TalkSearchResult: {
            /** @description False if there may be more: narrow the search with more words. */
            complete: boolean;
            /** @description Newest first. */
            lines: components["schemas"]["FoundTalkLine"][];
        };
        /**
         * @description What to change about a talk. What is left out stays as it is.
         * @example {
         *       "title": "The one about the boots"
         *     }
         */
        TalkWish: {
            /** @description The `number` of one of the `greetings` of the (first) character. */
            greeting?: number | null;
            /** @description An author's note, which a language model is given with every line. An empty one removes it. */
            note?: string | null;
            /**
             * @description Whether people and characters who join a chat, or have joined it, get to know what was said before. What has
             *     been shared stays so. In any talk, it also lets the author's note shape the answers to people who come later.
             */
            share_story?: boolean | null;
            /** @description The title shown in lists. */
            title?: string | null;
        };
        /**
         * @description A team.
         * @example {
         *       "members": [
         *         "f0a1b2c3-0000-4000-8000-000000000009"
         *       ]
         *     }
         */
        Team: {
            /** @description Ids of all the companions for the team, one per place. */
            members: string[];
        };
        /** @description How a model answered "Hello!". */
        TestResult: {
            /** Format: int64 */
            elapsedMs: number;
            /** @description Null if it answered with nothing that a character could say. */
            reply: string | null;
        };
        /**
         * @description What keeps a program signed in (RFC 6749, section 5.1).
         * @example {
         *       "access_token": "eyJ..",
         *       "token_type": "bearer",
         *       "expires_in": 900,
         *       "refresh_token": "0d3c.."
         *     }
         */
        Tokens: {
            /** @description To be sent as `Authorization: Bearer ..`. */
            access_token: string;
            /**
             * Format: int64
             * @description Seconds until the access token expires.
             */
            expires_in: number;
            /** @description Can be used once, with `POST /refresh`, which returns the next one. */
            refresh_token: string;
            /** @description `bearer` */
            token_type: string;
        };
        /**
         * @description A word or a topic that is being talked about.
         * @example {
         *       "word": "outage",
         *       "posts": 12,
         *       "score": 4.9
         *     }
         */
        Trend: {
            /**
             * Format: int32
             * @description The number of recent posts that contain it, counting at most three per author.
             */
            posts: number;
            /**
             * Format: double
             * @description How unusual that is: (posts - expected) / sqrt(expected + 1).
             */
            score: number;
            /** @description The word: lower case, without accents. */
            word: string;
        };
        /** @description An accusation that you have said, but not made. To make it, use `POST /me/cases/{world}/accusation`. */
        TypedAccusation: {
            /** @description The slug of the suspect whom it accuses. */
            character: string;
            /**
             * Format: uuid
             * @description The id of your line.
             */
            line: string;
            /** @description Their name. */
            name: string;
        };
        /** @description The number of unread conversations. */
        Unread: {
            /**
             * Format: int32
             * @description Up to a hundred.
             */
            unread: number;
        };
        /** @description The usage of the last days, and today's budgets. */
        UsageReport: {
            /** @description What worlds may spend and have spent today. */
            budgets: components["schemas"]["Budget"][];
            /**
             * @description How often help was shown to people who speak of killing or harming themselves, by day (newest first)
             *     and world.
             */
            crisisHelp: components["schemas"]["CrisisHelpShown"][];
            /** @description Worlds are left out, because only operators and administrators may see their figures. */
            hidesWorlds: boolean;
            /** @description By day (newest first), world and model. */
            items: components["schemas"]["DayUsage"][];
            /**
             * @description Why each model last failed in these days, in whichever world; newest first. Empty unless the caller is an
             *     operator or an administrator.
             */
            latestFailures: components["schemas"]["LatestFailure"][];
            serverBudget?: components["schemas"]["ServerBudget"] | null;
        };
        /** @description The tokens that a backend passes on to its user. */
        UserTokens: {
            /** @description To be sent as `Authorization: Bearer ..`. */
            access_token: string;
            /** @description The account that the tokens belong to. */
            account: components["schemas"]["Account"];
            /**
             * Format: int64
             * @description Seconds until the access token expires.
             */
            expires_in: number;
            /** @description Can be used once, with `POST /refresh`, which returns the next one. */
            refresh_token: string;
            /** @description `bearer` */
            token_type: string;
        };
        /** @description The claims of a valid access token. */
        Valid: {
            /**
             * Format: date-time
             * @description When it expires.
             */
            expires_at: string;
            /** @description `user` or `admin` */
            role: string;
            /**
             * Format: uuid
             * @description Id of the account.
             */
            sub: string;
            /** @description The name that they sign in with. */
            username: string;
            /** @description Always true: an invalid token gets a 401. */
            valid: boolean;
        };
        /**
         * @description A token to validate.
         * @example {}
         */
        Validate: {
            /** @description The access token. Defaults to the one in `Authorization`. */
            token?: string | null;
        };
        /** @description A place that a character visited recently. */
        VisitedPlace: {
            /** Format: date-time */
            lastAt: string;
            name: string;
            /** @description What happened when they last left it. */
            scene: string | null;
            slug: string;
            /** Format: int32 */
            visits: number;
        };
        /**
         * @description The definition of a character. In a change, omitted fields keep their values.
         * @example {
         *       "name": "Marla Quince",
         *       "system_prompt": "A retired lighthouse keeper who answers every question with weather.",
         *       "greeting": "Wind from the west. Sit down.",
         *       "visibility": "private"
         *     }
         */
        Wanted: {
            /**
             * @description More fields of a character card, by their names there: `personality`, `scenario`, `mes_example`,
             *     `system_prompt`, `post_history_instructions`, `alternate_greetings`, `character_book`. Others are ignored.
             */
            card?: {
                [key: string]: unknown;
            } | null;
            /** @description What they say first; at most 20,000 characters. */
            greeting?: string | null;
            /** @description What they like to talk about; at most 20 of at most 80 characters. */
            likes?: string[] | null;
            /** @description Display name, at most 60 characters. It can't be changed later. */
            name?: string | null;
            /**
             * @description How a language model writes for them: `roleplay` (with paragraphs and *actions*) or `line` (about one spoken
             *     line). Defaults to `roleplay`.
             * @example roleplay
             */
            style?: string | null;
            /** @description Who they are and how they talk, for a language model; at most 20,000 characters. */
            system_prompt?: string | null;
            /**
             * @description Who may see and talk with them: `public`, `unlisted` or `private`. Defaults to `private`.
             * @example private
             */
            visibility?: string | null;
            /**
             * @description A whole card of version 3, as `POST /api/characters/read-card` gives it. It replaces the character's card, and
             *     the other fields are applied to it. Its name, likes, owner, visibility and dialect are not taken.
             */
            whole_card?: {
                [key: string]: unknown;
            } | null;
            /** @description Slug of the world. Defaults to the first world with chats. */
            world?: string | null;
        };
        /** @description An entry as it is to be. */
        WantedEntry: {
            /**
             * Format: uuid
             * @description Left out for a new one.
             */
            id?: string | null;
            pinned?: boolean | null;
            text: string;
        };
        /** @description Somebody who knows it, with the line from which they learned it. */
        WitnessShape: {
            /**
             * Format: date-time
             * @description Since when.
             */
            at: string;
            /**
             * Format: uuid
             * @description The conversation, session or room of that line.
             */
            conversationId: string;
            /** @description Who told them, then who told that one, back to who said it first; empty for whoever did. */
            heardFrom: string[];
            /**
             * Format: uuid
             * @description Its id.
             */
            messageId: string;
            /** @description Who. */
            name: string;
            /**
             * Format: int32
             * @description Its order there.
             */
            order: number;
        };
        /** @description A line that carries it. */
        WitnessedLineShape: {
            /**
             * Format: date-time
             * @description When.
             */
            at: string;
            /** @description Everybody who said, heard or overheard it. */
            audience: string[];
            /**
             * Format: uuid
             * @description Its conversation, session or room.
             */
            conversationId: string;
            /** @description Who said it. */
            from: string;
            /**
             * Format: uuid
             * @description Its id.
             */
            id: string;
            /**
             * Format: int32
             * @description Its order there.
             */
            order: number;
            /**
             * Format: uuid
             * @description For gossip: the id of the line that it passes on.
             */
            passesOn: string | null;
            /**
             * @description Which of these it is: `world`, `session` or `room`. Or `fact`: then its audience are the first witnesses, and one
             *     from the world file has the time 1970-01-01.
             */
            talk: string;
            /** @description The words. */
            text: string;
        };
        /**
         * @description A world.
         * @example {
         *       "name": "friends",
         *       "title": "Central Perk",
         *       "about": "Friends who can't let a remark go.",
         *       "access": "open",
         *       "paused": false,
         *       "pace": "1s",
         *       "characters": [
         *         "ross",
         *         "rachel"
         *       ],
         *       "mechanics": [
         *         "exchange_limit",
         *         "gossip"
         *       ],
         *       "stage": "table",
         *       "guests": true,
         *       "talk": "room",
         *       "routing": {
         *         "inbox": "character",
         *         "exchange": {
         *           "name": "friends-exchange",
         *           "type": "direct"
         *         },
         *         "queue": "q-{Name}",
         *         "key": "{Name}",
         *         "answers": null
         *       },
         *       "aliases": [
         *         "/start-convo-bro"
         *       ],
         *       "model": null,
         *       "takesModel": true,
         *       "ownLife": null,
         *       "mayOperate": true
         *     }
         */
        World: {
            /** @description One sentence about it. */
            about: string;
            /** @description Who may enter: anybody (`open`) or signed-in people (`session`). */
            access: string;
            /** @description `GET` paths that start a conversation. */
            aliases: string[];
            /** @description Slugs of the characters that the caller may see. */
            characters: string[];
            /** @description The first lines of a talk need no account: see `POST /guests`. */
            guests: boolean;
            /** @description The caller may pause it, set its pace and close its conversations. */
            mayOperate: boolean;
            /** @description Names of the mechanics that are switched on. */
            mechanics: string[];
            /**
             * @description The language models that characters speak through (`gemini:gemini-3.5-flash-lite`); null if everybody speaks
             *     scripted lines.
             */
            model: string | null;
            /** @description Omitted if it is no mystery. */
            mystery?: components["schemas"]["MysteryShape"];
            /** @description Its slug. */
            name: string;
            ownLife: components["schemas"]["OwnLifeState"] | null;
            /** @description The pause between lines: `0`, `500ms`, `1s`, .. */
            pace: string;
            /** @description Nothing is said while it is paused. */
            paused: boolean;
            /** @description Signed-in people may make rooms in it, and join in. */
            rooms: boolean;
            /** @description Its names on the bus. */
            routing: components["schemas"]["Routing"];
            /** @description How the page draws it. */
            stage: components["schemas"]["Stage"];
            /** @description Somebody in it would speak through a model, if the server had one. */
            takesModel: boolean;
            talk: components["schemas"]["TalkKind"] | null;
            /** @description Its display name. */
            title: string;
        };
        /** @description Who speaks to whom. */
        WorldBonds: {
            /** @description One for each direction between two; those with most lines first. */
            bonds: components["schemas"]["BondEdgeShape"][];
            /** @description Everybody who spoke or was spoken to, by name. */
            characters: components["schemas"]["BondNode"][];
            /** @description False if only the latest lines were read. */
            complete: boolean;
            every: components["schemas"]["BondsEvery"] | null;
            /** @description Slug of the world. */
            world: string;
        };
        /**
         * @description Changes to a world; omitted fields keep their values.
         * @example {
         *       "pace": "500ms",
         *       "paused": false
         *     }
         */
        WorldChange: {
            /** @description The pause between lines: `0`, `30ms`, `2.5s`, at most `1m`. */
            pace?: string | null;
            /** @description Nothing is said while it is paused. */
            paused?: boolean | null;
        };
        /**
         * @description A world's pace was set: the data of `world.changed`.
         * @example {
         *       "world": "friends",
         *       "pace": "500ms"
         *     }
         */
        WorldChanged: {
            /** @description The pause between lines from now on: `0`, `500ms`, `1s`, .. */
            pace: string;
            /** @description The world's slug. */
            world: string;
        };
        /** @description A world was paused or resumed: the data of `world.paused` and `world.resumed`. */
        WorldPaused: {
            /** @description Whether it is paused now. */
            paused: boolean;
            /** @description The world's slug. */
            world: string;
        };
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export interface operations {
    keys: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All keys in use. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sessions_of: {
        parameters: {
            query?: {
                /** @description Only those with this character (id). */
                character_id?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Page size, 1 to 200. Defaults to 50. */
                limit?: number;
            };
            header?: never;
            path: {
                /**
                 * @description The name that they sign in with.
                 * @example marla
                 */
                username: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SessionList"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_account` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ask: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["BotAsk"];
            };
        };
        responses: {
            /** @description The reply. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": unknown;
                };
            };
            /** @description `invalid_request`, `invalid_name`, `invalid_text`, `invalid_cursor`, `refused`, `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_key`, `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_bot`, `unknown_conversation`, `unknown_post`, `no_bots`, `no_feeds`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `name_taken`, `stale` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `archived` */
            410: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_large`, `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`, `full`, `nobody_is_free`, `paused` */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    connect: {
        parameters: {
            query?: {
                /** @description The bot's key, for programs that can't send `Authorization: Bearer`. */
                key?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Switched to the WebSocket protocol. */
            101: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_key` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `websocket_required` */
            426: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    bundled_worlds: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_BundledWorld"];
                };
            };
            /** @description `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    open_world: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example hogwarts
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is open. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `worlds_are_fixed`, `world_refused` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    close_world: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example hogwarts
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is closed. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `worlds_are_fixed`, `world_refused` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    inboxes: {
        parameters: {
            query?: {
                /** @description Only this world (its slug). */
                world?: string;
                /** @description Only inboxes whose names contain this. */
                name?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Inbox"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_gallery: {
        parameters: {
            query?: {
                /** @description Only of this world. */
                world?: string;
                /** @description Only the caller's own. */
                own?: boolean;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Page size, 1 to 200. Defaults to 50. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GalleryList"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    create_character: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Wanted"];
            };
        };
        responses: {
            /** @description Success. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GalleryCharacter"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `account_required`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `name_taken`, `catalogue_full` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_long`, `invalid_character` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    gallery_details: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or slug of the character. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GalleryCharacter"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_character: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or slug of the character. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description They are gone. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_yours`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change_character: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or slug of the character. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Wanted"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GalleryCharacter"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_yours`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `name_taken`, `catalogue_full` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_long`, `invalid_character` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    download_card: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or slug of the character. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The card's file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_yours` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    gallery_picture: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or slug of the character. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Their picture. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "image/png": string;
                    "image/jpeg": string;
                    "image/webp": string;
                    "image/svg+xml": string;
                };
            };
            /** @description Not modified: the caller's `ETag` matches. */
            304: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `no_picture` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change_picture: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or slug of the character. */
                id: string;
            };
            cookie?: never;
        };
        /** @description The picture's file. */
        requestBody?: {
            content: {
                "application/octet-stream": string;
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GalleryCharacter"];
                };
            };
            /** @description `broken_body` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_yours`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `name_taken`, `catalogue_full` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_picture` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    import: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the server's first world. */
                world?: string;
                /** @description The character's slug. Derived from the name if omitted. */
                as?: string;
                /** @description Allows the card to replace the character with this slug, or else with its name. */
                replace?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The card; its content type is ignored. */
        requestBody?: {
            content: {
                "application/octet-stream": string;
            };
        };
        responses: {
            /** @description It replaced an earlier character. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Imported"];
                };
            };
            /** @description It is new. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Imported"];
                };
            };
            /** @description `invalid_card`, `broken_body`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `name_taken`, `catalogue_full`, `cast_recorded` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_card: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description The card; its content type is ignored. */
        requestBody?: {
            content: {
                "application/octet-stream": string;
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CardContents"];
                };
            };
            /** @description `invalid_card`, `broken_body` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `account_required`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    journey: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with places. */
                world?: string;
                /** @description `latest` (the world's run) or `all` (those before it as well; `run` tells them apart). */
                runs?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /**
                 * @description Slug or name of the character.
                 * @example ross
                 */
                character: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the journey. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Journey"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    candidates: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The cast of the world's file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Candidate"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    choose_first: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["FirstCompanion"];
            };
        };
        responses: {
            /** @description They have moved in. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Moods"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `invalid_query`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `account_required`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `has_companions` (at least two are at home) */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_name` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    chatroom_conversation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description The conversation's id.
                 * @example f0a1b2c3-0000-4000-8000-000000000009
                 */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description With all its lines. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Talk"];
                };
            };
            /** @description Not modified: the caller's `ETag` matches. */
            304: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_path` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_conversation` (also if it belongs to somebody else) */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `archived` */
            410: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    chatroom_conversations: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Talk"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    generate: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description May be empty. */
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Generate"];
            };
        };
        responses: {
            /** @description The run. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Generated"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_share` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    mark_all_read: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The number that arrived meanwhile. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Unread"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    mark_read: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The conversation's id.
                 * @example f0a1b2c3-0000-4000-8000-000000000009
                 */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The number still unread in that world. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Unread"];
                };
            };
            /** @description `invalid_path`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_conversation`, `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    meditate: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: never;
            path: {
                /**
                 * @description The companion's id.
                 * @example f0a1b2c3-0000-4000-8000-000000000009
                 */
                creatureId: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Creature"];
                };
            };
            /** @description `invalid_path`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_creature`, `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_meditation` (the world has no meditation) */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    moods: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Moods"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    recover: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: {
                /** @description 1 to 200 visible ASCII characters of the caller's choice. */
                "Idempotency-Key"?: string | null;
            };
            path: {
                /**
                 * @description The companion's id.
                 * @example f0a1b2c3-0000-4000-8000-000000000009
                 */
                creatureId: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The outcome of the attempt. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Recovered"];
                };
            };
            /** @description `invalid_path`, `invalid_idempotency_key`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_creature` (you have no such runaway), `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `changed_meanwhile` (another attempt was made at the same moment) */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_enough_coins`, `idempotency_key_reused` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    runaways: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them, the latest first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Runaway"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    choose_team: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Team"];
            };
        };
        responses: {
            /** @description All your companions, as they are now. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Moods"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `invalid_query`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_creature` (one of them is not yours, or not at home), `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_team` (the world has none), `invalid_team` (there are too many, or somebody twice) */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    unread: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The number of unread conversations. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Unread"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_companions`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    all_conversations: {
        parameters: {
            query?: {
                /** @description Only this world (its slug). */
                world?: string;
                /** @description Active or closed ones. */
                status?: components["schemas"]["ConversationStatus"];
                /** @description Of this kind. */
                kind?: components["schemas"]["ConversationKind"];
                /** @description Side threads of this conversation. */
                parent?: string;
                /**
                 * @description Only those with a participant of this slug or display name. A page may then hold fewer items than requested, or
                 *     none, and still have a `nextCursor`: each request scans 10,000 conversations.
                 */
                participant?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Conversation"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    conversation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the conversation. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Conversation"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_conversation` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `archived` */
            410: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    close: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the conversation. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Conversation"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_conversation` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `archived` */
            410: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    conversation_messages: {
        parameters: {
            query?: {
                /** @description Only what came after: a `nextCursor`, the `order` of a line, or the id of a message. */
                after?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /** @description Id of the conversation. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Message"];
                };
            };
            /** @description `invalid_cursor`, `invalid_id`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_conversation` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `archived` */
            410: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    dead_letters: {
        parameters: {
            query?: {
                /** @description Only this world (its slug). */
                world?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The first of them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_DeadLetter"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    drop_some: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["DeadLetterChoice"];
            };
        };
        responses: {
            /** @description How many were thrown away. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeadLettersTaken"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_choice` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    replay: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["DeadLetterChoice"];
            };
        };
        responses: {
            /** @description How many were sent again. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["DeadLettersTaken"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_choice` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    directory: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with bots. */
                world?: string;
                /** @description Only bots whose names begin with this. */
                name?: string;
                /** @description The `nextCursor` of the previous page: a name. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the directory. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BotList"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_bots`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    events: {
        parameters: {
            query?: {
                /** @description Only of this world (its slug). */
                world?: string;
                /** @description Only of this conversation. */
                conversation?: string;
                /**
                 * @description Only what came after the event with this id; `Last-Event-ID` takes precedence. `0-0` is the beginning of
                 *     everything.
                 */
                after?: string;
            };
            header?: {
                /** @description Resume after this event. */
                "Last-Event-ID"?: string | null;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The stream. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    /**
                     * @example id: 0-2a
                     *     event: world.paused
                     *     data: {"world":"friends","paused":true}
                     */
                    "text/event-stream": string;
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_conversation`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `archived` */
            410: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_faults: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As it is now. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Faults"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    end_faults: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All are off. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Faults"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `faults_off` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    begin_fault: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description The kind, as in `GET /api/faults`.
                 * @example delay
                 */
                kind: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["FaultRequest"];
            };
        };
        responses: {
            /** @description It is on. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Faults"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_fault` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `faults_off` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_fault` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    end_fault: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description The kind, as in `GET /api/faults`.
                 * @example delay
                 */
                kind: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is off. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Faults"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_fault` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `faults_off` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    feed: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with bots. */
                world?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /**
                 * @description Name of the bot.
                 * @example parrot
                 */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the feed. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Post"];
                };
            };
            /** @description `invalid_name`, `invalid_path`, `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_bot`, `no_bots`, `no_feeds`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    profile: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with bots. */
                world?: string;
            };
            header?: never;
            path: {
                /**
                 * @description Name of the bot.
                 * @example parrot
                 */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Whom they follow, and who follows them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Profile"];
                };
            };
            /** @description `invalid_name`, `invalid_path`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_bot`, `no_bots`, `no_feeds`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    preview_room_invitation: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RoomInvitation"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InvitationPreview"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_invitation`, `no_rooms_here` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    message: {
        parameters: {
            query?: {
                /** @description Its conversation. Without it only the newest 10,000 messages are searched. */
                conversation?: string;
            };
            header?: never;
            path: {
                /** @description Id of the message. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All that is known. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InspectedMessage"];
                };
            };
            /** @description `invalid_id`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `sign_in_required`, `invalid_token` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_message` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    model_state: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As it is now. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ModelState"];
                };
            };
            /** @description `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    connect_model: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["ConnectRequest"];
            };
        };
        responses: {
            /** @description It is connected. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ModelState"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_saved`, `model_is_set`, `recording`, `roles_apart` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `model_failed`, `invalid_model` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    disconnect_model: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description None is connected. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ModelState"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_saved`, `model_is_set`, `recording`, `roles_apart` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_model` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    discover_models: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Those that answered. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["FoundProviders"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `model_is_set`, `recording`, `roles_apart` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_model` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    estimate_answer: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["EstimateRequest"];
            };
        };
        responses: {
            /** @description Under the limits in force. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnswerEstimate"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `model_is_set`, `recording`, `roles_apart` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_model` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    model_limits: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As they are now. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LimitState"];
                };
            };
            /** @description `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change_model_limits: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["LimitValues"];
            };
        };
        responses: {
            /** @description They are in force. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LimitState"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_saved`, `model_is_set`, `recording`, `roles_apart` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_model` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_provider_models: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["ProviderRequest"];
            };
        };
        responses: {
            /** @description The provider's own list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ProviderModels"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `model_is_set`, `recording`, `roles_apart` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `model_failed`, `invalid_model` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    test_model: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["ConnectRequest"];
            };
        };
        responses: {
            /** @description It answered. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TestResult"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `model_is_set`, `recording`, `roles_apart` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `model_failed`, `invalid_model` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    notifications: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with companions. */
                world?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Notification"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    latest: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with bots. */
                world?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Post"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_bots`, `no_feeds`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    replies: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with bots. */
                world?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /** @description The post. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the replies. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Post"];
                };
            };
            /** @description `invalid_path`, `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_post`, `no_bots`, `no_feeds`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `archived` */
            410: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    roles: {
        parameters: {
            query?: {
                /** @description Maximum number of items. Without it, up to 1,000 are listed. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Role"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    start_role: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the role. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is going to be started. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Role"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_role` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_supervised` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    stop_role: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the role. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is going to be stopped. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Role"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_role` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_supervised`, `gateway_stays` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    search: {
        parameters: {
            query: {
                /**
                 * @description Whole words that must all occur in the line, in any order. Case and accents are ignored, and there are no
                 *     operators. At most 500 bytes and 16 different words.
                 * @example sandwich
                 */
                q: string;
                /** @description Only in this world (slug); else in all that the caller may enter. */
                world?: string;
                /** @description The order. Defaults to `newest`. */
                sort?: "newest" | "best";
                /** @description The `nextCursor` of the previous page, asked for with the same `q`, `world` and `sort`. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of results. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Hit"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    messages_of: {
        parameters: {
            query?: {
                /** @description Only lines after this order. */
                after?: number;
                /** @description Only lines before this order; without `after`, the latest of them. */
                before?: number;
                /** @description Page size, 1 to 200. Defaults to 50. */
                limit?: number;
            };
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LineList"];
                };
            };
            /** @description `invalid_id`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    stats: {
        parameters: {
            query?: {
                /** @description Only this world (its slug). */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Stats"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    storage: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description As it is now. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["StorageReport"];
                };
            };
            /** @description `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sync: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the server's first world. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description At most 20. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SyncLine"][];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    timeline: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with bots. */
                world?: string;
                /**
                 * @description `time`: the latest posts of those they follow. `interest`: the recommender's choice from everybody's posts.
                 *     Defaults to what the world's bots use.
                 */
                by?: string;
                /** @description The `nextCursor` of the previous page. A timeline by interest has only one page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /**
                 * @description Name of the bot.
                 * @example parrot
                 */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the timeline. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Post"];
                };
            };
            /** @description `invalid_name`, `invalid_path`, `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_bot`, `no_bots`, `no_feeds`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    create_tokens: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["BackendUser"];
            };
        };
        responses: {
            /** @description They are signed in. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UserTokens"];
                };
            };
            /** @description `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_api_key` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_a_backend`, `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_user`, `invalid_name` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    trending: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with bots. */
                world?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The words. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Trend"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_bots`, `no_feeds`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    model_usage: {
        parameters: {
            query?: {
                /** @description Only this world. */
                world?: string;
                /** @description Number of days, including today. */
                days?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The last days, newest first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UsageReport"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    usage_of_people: {
        parameters: {
            query?: {
                /** @description Number of days, including today. */
                days?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The last days, newest first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PersonUsageReport"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    worlds: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_World"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    world: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["World"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["WorldChange"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["World"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_pace` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    world_bonds: {
        parameters: {
            query?: {
                /** @description Also break the figures down by this period. */
                every?: "hour" | "day" | "week";
                /**
                 * @description Only lines from this day or time on.
                 * @example 2026-03-01
                 */
                since?: string;
                /** @description Only lines before this day or time. */
                until?: string;
                /** @description Defaults to `json`. */
                format?: "json" | "graphml";
            };
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description From the latest 200,000 lines. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WorldBonds"];
                    "application/graphml+xml": string;
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    characters: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The characters that the caller may see, in the order of the world file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Character"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    character: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
                /**
                 * @description Slug of the character.
                 * @example ross
                 */
                slug: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CharacterDetail"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    remove: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
                /**
                 * @description Slug of the character.
                 * @example marla-quince
                 */
                slug: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description They are out of the catalogue. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `not_admin`, `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_in_catalogue`, `several_characters`, `cast_recorded` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    picture: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
                /**
                 * @description Slug of the character.
                 * @example marla-quince
                 */
                slug: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The picture of their card, or their face beside the world's file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "image/png": string;
                    "image/jpeg": string;
                    "image/webp": string;
                    "image/svg+xml": string;
                };
            };
            /** @description Not modified: the caller's `ETag` matches. */
            304: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `no_picture`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    character_profile: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
                /**
                 * @description Slug, id or name of the character.
                 * @example ross
                 */
                slug: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CharacterProfile"];
                };
            };
            /** @description `unknown_world`, `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    conversations: {
        parameters: {
            query?: {
                /** @description Active or closed ones. */
                status?: components["schemas"]["ConversationStatus"];
                /** @description Of this kind. */
                kind?: components["schemas"]["ConversationKind"];
                /** @description Side threads of this conversation. */
                parent?: string;
                /**
                 * @description Only those with a participant of this slug or display name. A page may then hold fewer items than requested, or
                 *     none, and still have a `nextCursor`: each request scans 10,000 conversations.
                 */
                participant?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Conversation"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    start: {
        parameters: {
            query?: never;
            header?: {
                /** @description 1 to 200 visible ASCII characters of the caller's choice. */
                "Idempotency-Key"?: string | null;
            };
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        /** @description May be empty. */
        requestBody?: {
            content: {
                "application/json": components["schemas"]["StartConversation"];
            };
        };
        responses: {
            /** @description Started. */
            202: {
                headers: {
                    /** @description Path of the conversation. */
                    location?: string;
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Started"];
                };
            };
            /** @description `invalid_idempotency_key`, `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` (with the cast), `not_public`, `same_character`, `message_too_long`, `topic_too_long` (with the limit), `invalid_text`, `idempotency_key_reused`, `refused` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    posted_facts: {
        parameters: {
            query?: {
                /** @description The `nextAfter` of the page before. */
                after?: number;
            };
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["FactList"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    post_fact: {
        parameters: {
            query?: never;
            header?: {
                /** @description 1 to 200 visible ASCII characters of the caller's choice. */
                "Idempotency-Key"?: string | null;
            };
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["NewFact"];
            };
        };
        responses: {
            /** @description It has happened. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["FactShape"];
                };
            };
            /** @description `invalid_idempotency_key`, `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin`, `not_a_backend`, `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `unknown_player`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_text`, `unknown_witness`, `no_witness`, `unknown_talk`, `secret_in_talk`, `talk_and_player`, `too_many_facts`, `idempotency_key_reused` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    withdraw_fact: {
        parameters: {
            query?: {
                /** @description Id of the chat or room, if it happened in one. */
                talk?: string;
            };
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
                /** @description Id of the fact. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is withdrawn, or was before. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin`, `not_your_fact`, `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `unknown_fact`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_talk` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    crisis_help: {
        parameters: {
            query?: {
                /** @description The tag of the language that is wanted, such as `de`. */
                language?: string;
                /** @description The id of a chat or room of yours. Without `language`, the language in which you write there is taken. */
                talk?: string;
            };
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The help. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CrisisHelpShape"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    who_knows: {
        parameters: {
            query: {
                /**
                 * @description Words that must all occur in a line, as for `/api/search`.
                 * @example sandwich
                 */
                q: string;
            };
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Knowledge"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    look: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The outcome. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Sight"];
                };
            };
            /** @description `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    world_messages: {
        parameters: {
            query?: {
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One page of the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Message"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    character_moods: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_CharacterMood"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    latest_moves: {
        parameters: {
            query?: {
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description There is no next page. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_Move"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    send: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["MoveRequest"];
            };
        };
        responses: {
            /** @description They are on their way. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Move"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_together` (they are not at one place, or just on their way) */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `unknown_place`, `refused` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    switch_own_life: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["OwnLifeRequest"];
            };
        };
        responses: {
            /** @description It is switched. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_saved`, `model_is_set`, `recording`, `roles_apart` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_model` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    pause: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["World"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    places: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["List_PlaceState"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    set_player_date: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
                /** @description Your backend's id of the player, or the id of their account. */
                player: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["PlayerDate"];
            };
        };
        responses: {
            /** @description It is set. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin`, `not_a_backend`, `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `unknown_player`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_date` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    player_facts: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
                /** @description Your backend's id of the player, or the id of their account. */
                player: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PlayerFactList"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin`, `not_a_backend`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `unknown_player`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    give_fact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
                /** @description Your backend's id of the player, or the id of their account. */
                player: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["FactGift"];
            };
        };
        responses: {
            /** @description They know it. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PlayerFact"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin`, `not_a_backend`, `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `unknown_player`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_text`, `unknown_fact`, `too_many_facts` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    withdraw_player_fact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
                /** @description Your backend's id of the player, or the id of their account. */
                player: string;
                /** @description Id of the fact, or the one by which it was given. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The playthrough doesn't have it. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin`, `not_a_backend`, `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `unknown_player`, `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    resume: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["World"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    begin: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /**
                 * @description Slug of the world.
                 * @example friends
                 */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It has begun. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RunBegun"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `refused` (nobody travels in this world) */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    gallery: {
        parameters: {
            query?: {
                /** @description Only of this world. */
                world?: string;
                /** @description Only the caller's own. */
                own?: boolean;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Page size, 1 to 200. Defaults to 50. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GalleryList"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    gallery_character: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or slug of the character. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GalleryCharacter"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    come_as_guest: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description They are signed in. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignedIn"];
                };
            };
            /** @description `no_guests`, `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_many_tries` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    health: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Health"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    "trigger-knock": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Started. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Started"];
                };
            };
            /** @description `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    login: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Login"];
                "application/x-www-form-urlencoded": components["schemas"]["Login"];
            };
        };
        responses: {
            /** @description They are signed in. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Tokens"];
                };
            };
            /** @description `unsupported_grant_type`, `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `wrong_credentials`, `invalid_refresh_token` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_many_tries` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    logout: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description May be empty. */
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Refresh"];
            };
        };
        responses: {
            /** @description They are signed out. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `csrf`, `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    me: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Account"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is gone. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change_account: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["AccountChange"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Account"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_name`, `invalid_zone` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_case: {
        parameters: {
            query?: {
                /** @description The chat or room to which `topics` and `accusing` refer. Default: your latest. */
                talk?: string;
            };
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Your case. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CaseShape"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    accuse: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Accusation"];
            };
        };
        responses: {
            /** @description Your case, with its verdict. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CaseShape"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `no_mystery` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `too_early` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    my_check_ins: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All of them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CheckInList"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    allow_check_ins: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or slug of the character. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["CheckInWish"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CheckInShape"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `account_required`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_check_in` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    end_check_ins: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id or slug of the character. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The character no longer writes first. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    export: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It holds no secrets: no password, no token. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PersonExport"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_memory: {
        parameters: {
            query?: {
                /** @description Slug of the world, if several have a character with this slug. */
                world?: string;
            };
            header?: never;
            path: {
                /** @description Id or slug of the character, or id of a companion. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MemoryShape"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `ambiguous_character` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    correct_memory: {
        parameters: {
            query?: {
                /** @description Slug of the world, if several have a character with this slug. */
                world?: string;
            };
            header?: never;
            path: {
                /** @description Id or slug of the character, or id of a companion. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["MemoryChange"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MemoryShape"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `invalid_query`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `unknown_entry` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `ambiguous_character`, `notebook_full` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_text` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_memory: {
        parameters: {
            query?: {
                /** @description Slug of the world, if several have a character with this slug. */
                world?: string;
            };
            header?: never;
            path: {
                /** @description Id or slug of the character, or id of a companion. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is forgotten. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `ambiguous_character` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    search_entries: {
        parameters: {
            query?: {
                /** @description Words to look for, in what you said and what was answered. Without any, the entries of `GET /me/memories/{id}`. */
                q?: string;
                /** @description Slug of the world, if several have a character with this slug. */
                world?: string;
            };
            header?: never;
            path: {
                /** @description Id or slug of the character, or id of a companion. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Best first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["EntryList"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `ambiguous_character` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    add_entry: {
        parameters: {
            query?: {
                /** @description Slug of the world, if several have a character with this slug. */
                world?: string;
            };
            header?: never;
            path: {
                /** @description Id or slug of the character, or id of a companion. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["NewEntry"];
            };
        };
        responses: {
            /** @description Success. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["EntryShape"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `invalid_query`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `ambiguous_character`, `notebook_full` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_text` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_entry: {
        parameters: {
            query?: {
                /** @description Slug of the world, if several have a character with this slug. */
                world?: string;
            };
            header?: never;
            path: {
                /** @description Id or slug of the character, or id of a companion. */
                id: string;
                /** @description Id of the entry. */
                entry: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is forgotten. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `unknown_entry` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `ambiguous_character`, `notebook_full` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change_entry: {
        parameters: {
            query?: {
                /** @description Slug of the world, if several have a character with this slug. */
                world?: string;
            };
            header?: never;
            path: {
                /** @description Id or slug of the character, or id of a companion. */
                id: string;
                /** @description Id of the entry. */
                entry: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["EntryChange"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["EntryShape"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `invalid_query`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `unknown_entry` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `ambiguous_character`, `notebook_full` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_text` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change_password: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["NewPassword"];
            };
        };
        responses: {
            /** @description The password was changed. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `wrong_password`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `weak_password` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_many_tries` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    check_password: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["OwnPassword"];
            };
        };
        responses: {
            /** @description The password is correct. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `wrong_password`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_many_tries` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_playthrough: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Your playthrough. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PlaythroughShape"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    start_over: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description You are new to the world. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    save_playthrough: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
                /**
                 * @description A name of your choice, of up to 80 characters.
                 * @example before-the-gate
                 */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["SaveRequest"];
            };
        };
        responses: {
            /** @description It is saved. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SaveShape"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_name`, `invalid_data`, `too_many_saves`, `save_too_large` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_save: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
                /**
                 * @description Name of the save.
                 * @example before-the-gate
                 */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is deleted. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `unknown_save` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    load_save: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Slug of the world. */
                world: string;
                /**
                 * @description Name of the save.
                 * @example before-the-gate
                 */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is loaded. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LoadedShape"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world`, `unknown_save` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    list_rooms: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All in which you have a seat. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomList"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    make_room: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RoomRequest"];
            };
        };
        responses: {
            /** @description The room, with `invite` and `link`. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `account_required`, `not_admin`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_rooms_here`, `unknown_world`, `unknown_character`, `unknown_conversation`, `unknown_place` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `room_full`, `too_many_rooms`, `nobody_there` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_room`, `invalid_title`, `invalid_greeting`, `invalid_note` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    accept_room_invitation: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RoomInvitation"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `account_required`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_invitation`, `no_rooms_here` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `room_full`, `too_many_rooms` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    read_room: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_room: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is gone. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_room`, `no_rooms_here` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change_room: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["TalkWish"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_room`, `no_rooms_here` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_title`, `invalid_greeting`, `invalid_note` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    bring_character: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RoomNewcomer"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `unknown_world`, `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `room_full` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    room_events: {
        parameters: {
            query?: {
                /** @description Id or order of the last line that you have: those after it come first. The `Last-Event-ID` header works too. */
                after?: string;
            };
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The stream. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": string;
                };
            };
            /** @description `invalid_id`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_room`, `no_rooms_here` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `full` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    dismiss_room_alarm: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The alarm is dismissed, if there was one. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    room_gossip: {
        parameters: {
            query?: {
                /** @description The earliest with a greater order than this. */
                after?: number;
                /** @description The latest with a smaller order than this. */
                before?: number;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What characters told others of your lines. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomLineList"];
                };
            };
            /** @description `invalid_id`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    renew_room_invitation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The room, with `invite` and `link`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_room`, `no_rooms_here` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    revoke_room_invitation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It no longer gives a seat. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    remove_member: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
                /** @description Seat of the member. */
                seat: number;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description They have no seat any more. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_member`, `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `impossible` (the seat is the owner's) */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    set_member_present: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
                /** @description Seat of the member. */
                seat: number;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RoomPresence"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_member`, `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `impossible` (the seat is another person's) */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    room_lines: {
        parameters: {
            query?: {
                /** @description The earliest with a greater order than this. */
                after?: number;
                /** @description The latest with a smaller order than this. */
                before?: number;
                /** @description Maximum number of items. */
                limit?: number;
            };
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Nothing that was said while you were away, or whispered to others. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomLineList"];
                };
            };
            /** @description `invalid_id`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    say_in_room: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["SaidRoomLine"];
            };
        };
        responses: {
            /** @description The answers are there, or none will come. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnsweredRoomLine"];
                    "text/event-stream": string;
                };
            };
            /** @description An answer is still being written. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnsweredRoomLine"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `guest_lines_spent`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_member`, `unknown_character`, `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_content`, `too_long`, `impossible` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `full`, `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_room_line: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is gone. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change_room_line: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["LineChange"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomLineShape"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_content`, `too_long`, `impossible` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    branch_room: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The new room. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `guest_lines_spent`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_many_rooms` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `impossible` (more than 4 MB to copy) */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    continue_room_line: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The character is asked. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `guest_lines_spent`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `impossible` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    recalled_in_room: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
                /** @description Id of the answer. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["EntryList"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    regenerate_room_line: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The character is asked. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_owner`, `guest_lines_spent`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `impossible` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    stop_room: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the room. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description They have stopped. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_rooms_here`, `unknown_room` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    search_own_talks: {
        parameters: {
            query: {
                /**
                 * @description Words, or parts of words, that must all occur in a line. Works in any script, and ignores case and accents.
                 * @example lamp
                 */
                q: string;
                /** @description Maximum number of lines. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TalkSearchResult"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    my_sessions: {
        parameters: {
            query?: {
                /** @description Only those with this character (id). */
                character_id?: string;
                /** @description The `nextCursor` of the previous page. */
                cursor?: string;
                /** @description Page size, 1 to 200. Defaults to 50. */
                limit?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SessionList"];
                };
            };
            /** @description `invalid_cursor`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    begin_session: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["NewSession"];
            };
        };
        responses: {
            /** @description The talk, with the character's greeting. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SessionShape"];
                };
            };
            /** @description `broken_body`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `no_talks_here` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_title`, `invalid_greeting`, `invalid_note` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast`, `full` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_session: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is deleted, and its connections are closed. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    rename_session: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["TalkWish"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SessionShape"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_title`, `invalid_greeting`, `invalid_note` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    bring_to_session: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RoomNewcomer"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `account_required`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_session`, `unknown_character`, `unknown_world`, `no_rooms_here` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `room_full`, `too_many_rooms` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    session_events: {
        parameters: {
            query?: {
                /** @description Id of the last line that you have: those after it come first. The `Last-Event-ID` header works too. */
                after?: string;
            };
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The stream. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": string;
                };
            };
            /** @description `invalid_id`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `no_talks_here`, `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `full` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    dismiss_session_alarm: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The alarm is dismissed, if there was one. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_talks_here`, `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    invite_to_session: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The room, with `invite` and `link`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RoomShape"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `account_required`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_session`, `unknown_character`, `no_rooms_here` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_many_rooms` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    session_messages: {
        parameters: {
            query?: {
                /** @description Only lines after this order. */
                after?: number;
                /** @description Only lines before this order; without `after`, the latest of them. */
                before?: number;
                /** @description Page size, 1 to 200. Defaults to 50. */
                limit?: number;
            };
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LineList"];
                };
            };
            /** @description `invalid_id`, `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    say: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["SaidLine"];
            };
        };
        responses: {
            /** @description The answer is there, or none will come. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnsweredLine"];
                    "text/event-stream": string;
                };
            };
            /** @description The answer is still being written. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnsweredLine"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `guest_lines_spent`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_character`, `no_talks_here`, `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_content`, `too_long`, `impossible` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast`, `full` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    delete_line: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is gone. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `no_talks_here`, `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    change_line: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["LineChange"];
            };
        };
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LineShape"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `no_talks_here`, `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_content`, `too_long`, `impossible` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    branch_session: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The new talk. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SessionShape"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `guest_lines_spent`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `unknown_character`, `no_talks_here`, `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `impossible` (more than 4 MB to copy) */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    continue_line: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        /** @description May be empty. */
        requestBody?: {
            content: {
                "application/json": components["schemas"]["AnswerWish"];
            };
        };
        responses: {
            /** @description The answer is there, or none will come. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnsweredLine"];
                    "text/event-stream": string;
                };
            };
            /** @description The answer is still being written. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnsweredLine"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `guest_lines_spent`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `unknown_character`, `no_talks_here`, `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `impossible` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast`, `full` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    recalled_in_session: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
                /** @description Id of the answer. */
                line: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["EntryList"];
                };
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    regenerate_line: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
                /** @description Id of the line. */
                line: string;
            };
            cookie?: never;
        };
        /** @description May be empty. */
        requestBody?: {
            content: {
                "application/json": components["schemas"]["AnswerWish"];
            };
        };
        responses: {
            /** @description The answer is there, or none will come. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnsweredLine"];
                    "text/event-stream": string;
                };
            };
            /** @description The answer is still being written. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AnsweredLine"];
                };
            };
            /** @description `broken_body`, `invalid_id`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `guest_lines_spent`, `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_line`, `unknown_character`, `no_talks_here`, `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_fast`, `full` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    stop_answer: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the session. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It is being stopped, if there is one. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `no_talks_here`, `unknown_session` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sign_ins: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignInList"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    end_others: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Only the sign-in of this request is left. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    end_one: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Id of the sign-in. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description It has ended, with every token and connection that came from it. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            /** @description `invalid_id` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_sign_in` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    my_usage: {
        parameters: {
            query?: {
                /** @description Number of days, including today. */
                days?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The last days, newest first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PersonUsageReport"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    metrics: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Prometheus text format; OpenMetrics, with exemplars, where `Accept` asks for it. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/plain": string;
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ready: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Everything answers. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Readiness"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description Something does not answer; `why` says what. */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Readiness"];
                };
            };
        };
    };
    refresh: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Refresh"];
            };
        };
        responses: {
            /** @description The new tokens. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Tokens"];
                };
            };
            /** @description `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_refresh_token` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    register: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Register"];
            };
        };
        responses: {
            /** @description They have an account now. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Account"];
                };
            };
            /** @description `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `sign_up_closed`, `invitation_required`, `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `username_taken` */
            409: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_username`, `invalid_name`, `weak_password` */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_many_tries` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    reset: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with places. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Everybody is at home. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["States"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site`, `csrf`, `not_admin`, `not_operator`, `ops_off` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `refused` (nobody travels in this world) */
            422: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    session: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Somebody, or nobody. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignedIn"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    sign_in: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["PageSignIn"];
            };
        };
        responses: {
            /** @description They are signed in. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignedIn"];
                };
            };
            /** @description `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `wrong_credentials` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_many_tries` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    "trigger-start-convo-bro": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Started. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Started"];
                };
            };
            /** @description `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    states: {
        parameters: {
            query?: {
                /** @description Slug of the world. Defaults to the first world with places. */
                world?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Success. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["States"];
                };
            };
            /** @description `invalid_query`, `unknown_field` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token`, `sign_in_required` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_admin` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_world` */
            404: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    token: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Login"];
                "application/x-www-form-urlencoded": components["schemas"]["Login"];
            };
        };
        responses: {
            /** @description They are signed in. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Tokens"];
                };
            };
            /** @description `unsupported_grant_type`, `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `wrong_credentials`, `invalid_refresh_token` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `too_many_tries` */
            429: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    validate: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** @description May be empty. */
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Validate"];
            };
        };
        responses: {
            /** @description It is valid. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Valid"];
                };
            };
            /** @description `broken_body`, `invalid_form`, `invalid_json`, `unknown_field`, `wrong_type` */
            400: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `invalid_token` */
            401: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `cross_site` */
            403: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `body_too_large` */
            413: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `not_json` */
            415: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unknown_host`: the server is not known under the name in the `Host` header */
            421: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `internal` */
            500: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
            /** @description `unavailable`: a service behind the server is down; `retry-after` says when to try again */
            503: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
}
