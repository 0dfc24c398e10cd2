//! The OpenAPI document is valid, and a Python client that is generated from it talks. The TypeScript one is in
//! `web/tests/client.test.mjs`.

use crate::with_model::{ModelChat, python};
use parlor_blackbox::Setting;

const GENERATE_AND_TALK: &str = r#"
import importlib, json, pathlib, pkgutil, subprocess, sys
from openapi_spec_validator import validate
validate(json.loads(pathlib.Path("openapi.json").read_text()))
pathlib.Path("generator.yml").write_text("post_hooks: []")
generate = "generate --path openapi.json --meta none --output-path parlor_client --config generator.yml"
made = subprocess.run([sys.executable, "-m", "openapi_python_client", *generate.split()], capture_output=True, text=True)
assert made.returncode == 0, made.stdout + made.stderr
for module in pkgutil.walk_packages(["parlor_client"], "parlor_client."):
    importlib.import_module(module.name)

from parlor_client import AuthenticatedClient, Client, models
from parlor_client.api.chat import begin_session, read_memory, regenerate_line, say
from parlor_client.api.people import login, register
nobody = Client(sys.argv[1])
register.sync(client=nobody, body=models.Register(username="ann", password="two wet umbrellas"))
tokens = login.sync(client=nobody, body=models.Login(username="ann", password="two wet umbrellas"))
ann = AuthenticatedClient(sys.argv[1], tokens.access_token)
session = begin_session.sync(client=ann, body=models.NewSession(character="tony-stark"))
said = say.sync(session.id, client=ann, body=models.SaidLine(content="I keep bees."))
anew = regenerate_line.sync(session.id, said.answer.id, client=ann, body=models.AnswerWish())

from parlor_client.api.rooms import regenerate_room_line, room_lines
anew = regenerate_room_line.sync(session.id, said.answer.id, client=ann, body=models.AnswerWish(wait=True))
assert room_lines.sync(session.id, client=ann).items[0].role is models.SpeakerRole.USER
try:
    say.sync(session.id, client=ann)
    sys.exit("a required body could be left out")
except TypeError:
    pass
print(len(anew.answer.versions), read_memory.sync("tony-stark", client=ann).told)
"#;

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn a_generated_python_client_talks() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let dir = chat.scratch.dir();
    std::fs::write(
        dir.join("openapi.json"),
        chat.api.get("/openapi.json").await.text,
    )
    .unwrap();
    assert_eq!(
        python(&dir, GENERATE_AND_TALK, &[&chat.api.base])
            .await
            .trim(),
        "3 ['I keep bees.']"
    );
}
