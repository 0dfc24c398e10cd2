//! Chooses the devices of a mystery, and gives their roles to the suspects. It knows no device by name.
//!
//! Motive, means and opportunity each get a device, and two or three of those have a twist. One twist shields the culprit,
//! and the others shield innocents, so being caught in a lie proves nothing. Plain devices clear whoever is left.

use crate::brief::DraftBrief;
use crate::device::{CaseDevice, DEVICES, DeviceRole, GuiltElement};
use crate::plan::{DraftPlan, shuffled};
use parlor_model::{Dice, Roll};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// How often the roles are dealt before other devices are chosen. Not every choice fits a small cast.
const DEALS_MAX: usize = 2_000;
const THIRD_TWIST_CHANCE: f64 = 0.75;

/// A device with the suspects who play its roles. It is saved, so a draft keeps its case when devices are added.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CastDevice {
    pub(crate) name: String,
    pub(crate) roles: BTreeMap<DeviceRole, usize>,
}

impl CastDevice {
    pub(crate) fn device(&self) -> &'static CaseDevice {
        &DEVICES[self.name.as_str()]
    }

    /// False if a saved draft names a device, a role or a suspect that doesn't exist.
    pub(crate) fn is_valid(&self, cast_size: usize) -> bool {
        DEVICES
            .get(self.name.as_str())
            .is_some_and(|device| device.roles().iter().eq(self.roles.keys()))
            && self.roles.values().all(|number| *number < cast_size)
    }

    /// The key under which a draft has one of the device's phrases.
    pub(crate) fn key_of(&self, phrase: &str) -> String {
        format!("{}-{phrase}", self.name)
    }
}

/// The devices of a draft, beginning with the one that shields the culprit. An ordinary world has none.
pub(crate) fn devices_for(brief: &DraftBrief) -> Vec<CastDevice> {
    if !brief.is_mystery {
        return Vec::new();
    }

    let culprit = DraftPlan::of(brief).culprit;
    let mut roll = Dice::new(brief.seed, Uuid::nil()).roll("devices");
    loop {
        let mut devices = choose_devices(brief.cast_size, &mut roll);
        for _ in 0..DEALS_MAX {
            deal_roles(&mut devices, brief.cast_size, &mut roll);
            if leaves_only_culprit(culprit, &devices, brief.cast_size) {
                return devices;
            }
        }
    }
}

/// Chooses one device each for motive, means and opportunity, and then plain ones until there are enough roles to clear
/// every innocent suspect. The roles all point to suspect 0 until [`deal_roles`] assigns them.
fn choose_devices(cast_size: usize, roll: &mut Roll) -> Vec<CastDevice> {
    let mut unused = shuffled_devices(roll);

    // Two of the three elements always get a device with a twist, and the third sometimes does.
    let mut chosen = Vec::new();
    let twists = [true, true, roll.chance(THIRD_TWIST_CHANCE)];
    for (element, has_twist) in shuffled(GuiltElement::ALL.len(), roll)
        .into_iter()
        .zip(twists)
    {
        let position = unused.iter().map(CastDevice::device).position(|device| {
            device.rules_out == GuiltElement::ALL[element] && device.twist().is_some() == has_twist
        });
        chosen.extend(position.map(|position| unused.remove(position)));
    }

    for plain in unused
        .into_iter()
        .filter(|cast| cast.device().twist().is_none())
    {
        let cleared_count = chosen
            .iter()
            .flat_map(|cast| cast.device().cleared_roles())
            .count();
        let roles_for_element: usize = chosen
            .iter()
            .filter(|cast| cast.device().rules_out == plain.device().rules_out)
            .map(|cast| cast.roles.len())
            .sum();
        // A suspect can have only one role for each element, so the roles for an element must not outnumber the cast.
        if cleared_count < cast_size - 1 && roles_for_element + plain.roles.len() <= cast_size {
            chosen.push(plain);
        }
    }
    chosen
}

/// All devices in random order, with every role pointing to suspect 0.
fn shuffled_devices(roll: &mut Roll) -> Vec<CastDevice> {
    let all: Vec<_> = DEVICES.iter().collect();
    shuffled(all.len(), roll)
        .into_iter()
        .map(|index| {
            let (name, device) = all[index];
            CastDevice {
                name: (*name).to_owned(),
                roles: device.roles().into_iter().map(|role| (role, 0)).collect(),
            }
        })
        .collect()
}

/// Gives the devices' roles to random suspects. Nobody gets two roles for one element, or they would have been in two
/// places at once.
fn deal_roles(devices: &mut [CastDevice], cast_size: usize, roll: &mut Roll) {
    for element in GuiltElement::ALL {
        let roles = devices
            .iter_mut()
            .filter(|cast| cast.device().rules_out == element)
            .flat_map(|cast| cast.roles.values_mut());
        for (role, suspect) in roles.zip(shuffled(cast_size, roll)) {
            *role = suspect;
        }
    }
}

/// True if everybody but the culprit is cleared, the first device shields the culprit, and nobody is shielded twice.
fn leaves_only_culprit(culprit: usize, devices: &[CastDevice], cast_size: usize) -> bool {
    let shielded: Vec<_> = devices
        .iter()
        .filter_map(|cast| cast.roles.get(&DeviceRole::Shielded).copied())
        .collect();
    let is_culprit_shielded_first = shielded.first() == Some(&culprit);
    let is_anyone_shielded_twice = BTreeSet::from_iter(&shielded).len() < shielded.len();
    if !is_culprit_shielded_first || is_anyone_shielded_twice {
        return false;
    }

    let cleared: BTreeSet<_> = devices
        .iter()
        .flat_map(|cast| cast.device().cleared_roles().map(|role| cast.roles[&role]))
        .collect();
    cleared.len() == cast_size - 1 && !cleared.contains(&culprit)
}
